/**
 * Compiles `const [a, b] = [x, y]` to `const a = x, b = y`. V8 makes the array and an iterator for
 * it unless the function is optimized, which code that runs once for each batch mostly is not.
 */

/** A plugin for rolldown. All lines stay where they are, so it needs no source map. */
export const splitDeclarationsPlugin = {
  name: "split-declarations",
  renderChunk(code) {
    const edits = [];
    collectEdits(this.parse(code), code, edits);
    let [result, end] = ["", 0];
    for (const edit of edits.sort((a, b) => a.start - b.start || a.end - b.end)) {
      result += code.slice(end, edit.start) + edit.text;
      end = edit.end;
    }
    return { code: result + code.slice(end), map: null };
  },
};

function collectEdits(node, code, edits) {
  if (node === null || typeof node !== "object") return;
  if (node.type === "VariableDeclaration" && node.kind !== "var")
    edits.push(...node.declarations.flatMap((declarator) => editsOf(declarator, code)));
  for (const key in node) collectEdits(node[key], code, edits);
}

function editsOf({ id, init }, code) {
  if (id.type !== "ArrayPattern" || init?.type !== "ArrayExpression") return [];
  const [names, values] = [id.elements, init.elements];
  const isPlain = (it) => it !== null && !/Rest|Spread|Assignment/.test(it.type);
  const gaps = values.map((it, at) => [values[at - 1]?.end ?? init.start, it?.start]);
  // A value's range does not include parentheses around it.
  const isBare = gaps.every((gap) => /^[[,]\s*$/.test(code.slice(...gap)));
  const isSimple =
    [...names, ...values].every(isPlain) && !code.slice(id.start, init.start).includes("\n");
  if (!isBare || !isSimple || names.length !== values.length || names.length === 0) return [];
  return [
    { start: id.start, end: init.start + 1, text: "" },
    ...values.map(({ start }, at) => {
      return { start, end: start, text: `${code.slice(names[at].start, names[at].end)} = ` };
    }),
    { start: init.end - 1, end: init.end, text: "" },
  ];
}
