/**
 * Cuts a program that defines and runs a job down to the part that the job needs. Threads load
 * only this part, so they do not repeat what else the program does, such as sending a mail or
 * opening a port.
 *
 * The part has the statements at the top level that declare what the job uses, and those that may
 * change it. If one of them may also act outside the process, the job is refused.
 */

import { isBuiltin } from "node:module";
import type { Node, SourceLocation, Statement, VariableDeclarator } from "@babel/types";
import { isAssigned, mayChange, type NameUse } from "./name-uses.ts";
import { definesFunction, ProgramFile } from "./program-file.ts";
import { declaredBy, parseProgram, without } from "./syntax.ts";

/** A place in the program; both count from 1. */
export interface Place {
  readonly line: number;
  readonly column: number;
}

export type JobPart =
  | {
      /** The program without the other statements; each line stays where it was. */
      readonly source: string;
      /** False if the part only runs up to the program's first `run()`, whatever its job is. */
      readonly isChosen: boolean;
      /** A statement that may change what the job uses between two runs. */
      readonly laterChange: Place | undefined;
    }
  /** A call that the threads would repeat. */
  | { readonly repeats: Place }
  /** The file is no program, and exports the job by this name, beside a default export. */
  | { readonly exported: string };

/**
 * `calls` are the places in the file that were on the stack when the job was defined. Returns
 * undefined if the file is no program, but a module that exports its job.
 *
 * @throws SyntaxError of the parser.
 */
export function jobPart(
  source: string,
  path: string,
  calls: readonly Place[],
): JobPart | undefined {
  const { body } = parseProgram(source, path);
  const file = new ProgramFile(body);
  const found = constantJob(file, body, calls);
  if (file.runs.length === 0 && (found === undefined || body.some(exportsDefault(file)))) {
    const exported = found && body.flatMap((each) => exportsOf(each, found.name))[0];
    return exported === undefined || exported === "default" ? undefined : { exported };
  }
  const part = new Part(file, found);
  const end = body.findIndex((each) => awaitsRun(file, each, found?.run));
  const before = end === -1 ? body : body.slice(0, end + 1);
  const callers = before.filter((each) => file.running(each).some((it) => file.runs.includes(it)));
  part.addChanges(before);
  // If the code that calls run() also prepares the job, the threads must get there in the same way.
  const chosen = callers.some((each) => part.statements.has(each)) ? undefined : found;
  if (chosen === undefined) {
    part.addProgram([...callers, ...body.filter(exportsDefault(file))]);
    part.addChanges(before);
  }
  const own = body.find((each) => isBareImport(each) && each.source.value.startsWith("."));
  const repeated = own ?? part.firstAction(body);
  if (repeated !== undefined) return { repeats: placeOf(repeated) };
  const others = body.filter((each) => !part.statements.has(each) && !isBareImport(each));
  const change = part.firstChange([...callers, ...body.slice(before.length)]);
  return {
    source: without(source, [...others, ...part.needless]) + lastLine(source, chosen),
    isChosen: chosen !== undefined,
    laterChange: change && placeOf(change),
  };
}

function placeOf({ loc }: Node): Place {
  return { line: loc!.start.line, column: loc!.start.column + 1 };
}

/** A job that the top level defines once, and the call that runs it, if that is in this file. */
interface ConstantJob {
  readonly name: string;
  readonly place: SourceLocation;
  readonly run: NameUse | undefined;
}

/** The constant that these calls have defined. */
function constantJob(
  file: ProgramFile,
  body: readonly Statement[],
  calls: readonly Place[],
): ConstantJob | undefined {
  const constants = body.flatMap(declaratorsOf).flatMap(({ id, init, loc }): ConstantJob[] => {
    if (id.type !== "Identifier" || !init || /^(Await|Object|Array|.*Function)/.test(init.type)) {
      return [];
    }
    const { name } = id;
    const run = file.runs.find(({ call, isLocal }) => {
      const job = file.useOf(call!.arguments[0]!);
      return (
        !isLocal && job?.isLocal === false && job.node.type === "Identifier" && job.name === name
      );
    });
    if (run === undefined && file.runs.length > 0) return [];
    if (file.isReassigned(name) || file.declarationsOf(name).length > 1) return [];
    return [{ name, place: loc!, run }];
  });
  const onLine = constants.filter(({ place }) =>
    calls.some(({ line }) => line >= place.start.line && line <= place.end.line),
  );
  // Compilers may move columns, so these decide only between jobs of one line.
  if (onLine.length === 1) return onLine[0];
  return onLine.find(({ place: { start, end } }) =>
    calls.some(
      ({ line, column }) =>
        (line > start.line || (line === start.line && column > start.column)) &&
        (line < end.line || (line === end.line && column <= end.column)),
    ),
  );
}

/** The names by which a statement exports a constant. */
function exportsOf(statement: Statement, name: string): string[] {
  if (statement.type !== "ExportNamedDeclaration" || statement.source) return [];
  if (declaredBy(statement).includes(name)) return [name];
  return statement.specifiers.flatMap((each) =>
    "local" in each && each.local.name === name && "name" in each.exported
      ? each.exported.name
      : [],
  );
}

function declaratorsOf(statement: Statement): VariableDeclarator[] {
  const node = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
  return node?.type === "VariableDeclaration" ? node.declarations : [];
}

/** The line that gives the job to the thread that loads the part. */
function lastLine(source: string, job: ConstantJob | undefined): string {
  if (job === undefined) return "";
  const callee = job.run?.call?.callee;
  if (callee === undefined) return `\n;export default ${job.name};\n`;
  return `\n;(${source.slice(callee.start!, callee.end!)})(${job.name});\n`;
}

function exportsDefault(file: ProgramFile): (statement: Statement) => boolean {
  return (statement) =>
    statement.type === "ExportDefaultDeclaration" ||
    (statement.type === "ExportNamedDeclaration" &&
      statement.specifiers.some(
        ({ exported }) => "name" in exported && exported.name === "default",
      )) ||
    file.usesIn(statement).some((use) => /^(module|exports)$/.test(use.name) && isAssigned(use));
}

/** Whether the statements after this one run only when a `run()`, or this one, has ended. */
function awaitsRun(file: ProgramFile, statement: Statement, only?: NameUse): boolean {
  const isUnconditional = ({ around }: NameUse): boolean =>
    around[0]?.type === "AwaitExpression" &&
    !around.some(({ type }) => /^(If|Switch|Conditional|Logical)|Function/.test(type));
  return file.runs.some(
    (run) => (only ?? run) === run && file.usesIn(statement).includes(run) && isUnconditional(run),
  );
}

/** An import such as `import "dotenv/config"`, which is there only for what it does. */
function isBareImport(node: Node): node is Node & { type: "ImportDeclaration" } {
  return node.type === "ImportDeclaration" && node.specifiers.length === 0;
}

/** The statements that a job needs. */
class Part {
  readonly statements = new Set<Statement>();
  /** Parts of these statements that are left out. */
  readonly needless: Node[] = [];
  readonly #file: ProgramFile;
  /** The statements that are here because they change something or run the job. */
  readonly #commands = new Set<Statement>();
  /** The variables and modules that the statements use, and that other statements can change. */
  readonly #state = new Set<string>();
  readonly #job: string | undefined;

  constructor(file: ProgramFile, job: ConstantJob | undefined) {
    this.#file = file;
    this.#job = job?.name;
    for (const name of [job?.name, job?.run?.name]) if (name !== undefined) this.#need(name);
  }

  /** Adds the statements that run or export the job. */
  addProgram(statements: readonly Statement[]): void {
    for (const statement of statements) this.#keep(statement, true);
  }

  /** Adds those of the statements that may change what the part uses. */
  addChanges(statements: readonly Statement[]): void {
    for (;;) {
      const next = statements.find(
        (each) => !this.statements.has(each) && this.#file.running(each).some(this.#changes),
      );
      if (next === undefined) return;
      this.#keep(next, true);
    }
  }

  /** The first call in the part that may act outside the process. */
  firstAction(body: readonly Statement[]): Node | undefined {
    for (const statement of body.filter((each) => this.statements.has(each))) {
      const isStrict = this.#commands.has(statement);
      const action = this.#file.running(statement).find((use) => this.#file.acts(use, isStrict));
      if (action !== undefined) return action.node;
    }
    return undefined;
  }

  /** The first use in these statements that may change what the part uses. */
  firstChange(statements: readonly Statement[]): Node | undefined {
    const uses = statements.flatMap((each) => this.#file.running(each, false));
    return uses.find((use) => this.#changes(use) || this.#file.changesLocalOfJob(use))?.node;
  }

  #keep(statement: Statement, isCommand = false): void {
    if (this.statements.has(statement)) return;
    this.statements.add(statement);
    if (isCommand) this.#commands.add(statement);
    const file = this.#file;
    const uses = file.usesIn(statement);
    const isOfProgram = isCommand || uses.some((use) => file.runs.includes(use));
    const needless = isOfProgram ? file.needless(statement) : [];
    this.needless.push(...needless);
    // An import that is kept may also name what the job does not use.
    if (statement.type !== "ImportDeclaration") declaredBy(statement).forEach(this.#need);
    for (const { name, isLocal, node, around } of uses) {
      const isNeedless = needless.some((each) => each === node || around.includes(each));
      if (!isLocal && !isNeedless) this.#need(name);
    }
  }

  readonly #need = (name: string): void => {
    const state = this.#stateOf(name);
    if (state !== undefined) this.#state.add(state);
    for (const declaration of this.#file.declarationsOf(name)) this.#keep(declaration);
  };

  readonly #changes = (use: NameUse): boolean => {
    if (use.isLocal) return false;
    const file = this.#file;
    if (file.declarationsOf(use.name).length === 0) {
      // Threads get the environment of the process, and need no exports but the job.
      return !/^(process|module|exports)$/.test(use.name) && isAssigned(use);
    }
    const state = this.#stateOf(use.name);
    if (state === undefined || !this.#state.has(state)) return false;
    if (file.declarationsOf(use.name).every(definesFunction)) return isAssigned(use);
    return mayChange(use, (call) => file.onlyReads(call));
  };

  /**
   * What a use of this name can change. The program's own modules count as one, because they may
   * import each other.
   */
  #stateOf(name: string): string | undefined {
    const module = this.#file.moduleOf(name);
    if (module === undefined) {
      return name === this.#job || this.#file.isLiteral(name) ? undefined : name;
    }
    if (module === "sheaf" || isBuiltin(module)) return undefined;
    return /^[./#~]|^@\//.test(module) ? "own modules" : `module ${module}`;
  }
}
