/**
 * Converts the description of a dataset's step to and from protocol buffers. The leader records
 * none that is longer than a message (`boundedEvent`).
 */

import type { StepCall, StepDescription, StepInput } from "../../../api/results/report.ts";
import type * as wire from "../generated/sheaf/v1/event.ts";
import { MESSAGE_CHARS_MAX } from "../limits.ts";
import { count, list, present, text } from "./checks.ts";

const anyText = (field: string, value: string): string => text(field, value, MESSAGE_CHARS_MAX);

export function descriptionToWire(description: StepDescription): wire.StepDescription {
  const { calls, inputs, outputs } = description;
  return {
    ...description,
    calls: [...calls],
    operators: [...(description.operators ?? [])],
    inputs: inputs.map(inputToWire),
    outputs: [...outputs],
  };
}

function inputToWire(input: StepInput): wire.StepInput {
  const sizeBytes = input.bytes;
  if (input.kind === "files") {
    const { columns } = input;
    const value = { ...input, hasColumns: columns !== undefined, columns: [...(columns ?? [])] };
    return { sizeBytes, source: { $case: "files", value } };
  }
  const { step, iteration, records, kind } = input;
  const value = { label: { step, iteration }, records, isSide: kind === "side" };
  return { sizeBytes, source: { $case: "step", value } };
}

export function descriptionFromWire(field: string, sent: wire.StepDescription): StepDescription {
  const { round } = sent;
  const operators = list(`${field}.operators`, sent.operators, MESSAGE_CHARS_MAX, (name, it) => ({
    id: it.id,
    name: anyText(`${name}.name`, it.name),
    place: anyText(`${name}.place`, it.place),
    ...(it.opaque !== undefined && { opaque: anyText(`${name}.opaque`, it.opaque) }),
  }));
  return {
    name: callFromWire(`${field}.name`, sent.name),
    calls: list(`${field}.calls`, sent.calls, MESSAGE_CHARS_MAX, callFromWire),
    inputs: list(`${field}.inputs`, sent.inputs, MESSAGE_CHARS_MAX, inputFromWire),
    outputs: list(`${field}.outputs`, sent.outputs, MESSAGE_CHARS_MAX, anyText),
    ...(round !== undefined && { round: { number: round.number, times: round.times } }),
    ...(operators.length > 0 && { operators }),
    steps: sent.steps,
  };
}

function callFromWire(field: string, sent: wire.StepCall | undefined): StepCall {
  const { method, place, code, join } = present(field, sent);
  return {
    method: anyText(`${field}.method`, method),
    place: anyText(`${field}.place`, place),
    code: anyText(`${field}.code`, code),
    // A later version may know more kinds. Only displays use them, so they are not refused.
    ...((join === "broadcast" || join === "shuffle") && { join }),
  };
}

function inputFromWire(field: string, sent: wire.StepInput): StepInput {
  const bytes = count(`${field}.size_bytes`, sent.sizeBytes);
  const source = present(`${field}.source`, sent.source);
  if (source.$case === "step") {
    const { label, records, isSide } = source.value;
    const { step, iteration } = present(`${field}.label`, label);
    const kind = isSide ? "side" : "step";
    return { kind, step, iteration, records: count(`${field}.records`, records), bytes };
  }
  const { name, format, files, hasColumns, columns, offsetUnit } = source.value;
  return {
    kind: "files",
    name: anyText(`${field}.name`, name),
    format: anyText(`${field}.format`, format),
    files: count(`${field}.files`, files),
    bytes,
    ...(hasColumns && { columns: list(`${field}.columns`, columns, MESSAGE_CHARS_MAX, anyText) }),
    ...((offsetUnit === "row" || offsetUnit === "record") && { offsetUnit }),
  };
}
