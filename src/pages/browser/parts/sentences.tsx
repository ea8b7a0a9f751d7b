/** Components for sentences with inline code, and for commands with a copy button. */

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { RichText } from "../../../history/finding.ts";

/** Text up to this length, such as a flag with its value, stays on one line. */
const SHORT_CHARS_MAX = 24;

/** Code whose lines break between words. A line breaks inside a word only if the word is long. */
export function Code({ text }: { readonly text: string }): JSX.Element {
  if (text.length <= SHORT_CHARS_MAX) return <code class="word">{text}</code>;
  const words = text.split(" ").map((word, index) => {
    const space = index === 0 ? "" : " ";
    return word.length > 34 ? space + word : [space, <span class="word">{word}</span>];
  });
  return <code>{words}</code>;
}

export function Sentence({ words }: { readonly words: RichText }): JSX.Element {
  const parts = words.map((part) => {
    if (typeof part === "string") return part.replaceAll(" %", "\u00a0%");
    return "code" in part ? <Code text={part.code} /> : <b>{part.strong}</b>;
  });
  return <>{parts}</>;
}

const COPIED_MS = 1500;

/** A command to copy into a shell. */
export function ShellCommand({ text }: { readonly text: string }): JSX.Element {
  const line = useRef<HTMLDivElement>(null);
  const [isCopied, setCopied] = useState(false);
  useEffect(() => {
    if (!isCopied) return undefined;
    const timer = setTimeout(() => setCopied(false), COPIED_MS);
    return () => clearTimeout(timer);
  }, [isCopied]);
  const copy = (): void => {
    const code = line.current?.firstElementChild;
    if (code != null) getSelection()?.selectAllChildren(code);
    // Over plain HTTP there is no clipboard. The text is selected, so the user can copy it.
    navigator.clipboard?.writeText(text).then(
      () => setCopied(true),
      () => undefined,
    );
  };
  return (
    <div class="command" ref={line}>
      <Code text={text} />
      <button type="button" onClick={copy}>
        {isCopied ? "Copied" : "Copy"}
      </button>
    </div>
  );
}
