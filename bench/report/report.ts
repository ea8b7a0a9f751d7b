/**
 * The report. It has a section for each suite, and a run replaces the sections of the suites that
 * it has measured.
 */

const HEAD = `# Benchmark results

\`npm run bench\` writes these parts; [README.md](README.md) says how it
measures. Each part says when and on which machine it was measured, so only the figures of one part compare.
The programs of a part must give the same answer.

- Ratio: Sheaf's wall time divided by the peer's, the median over the rounds. **Above 1, Sheaf is slower.**
  CPU ratio: the same for CPU time.
- Wall and CPU time of a contender: medians, with the range of the wall time in brackets.
- Peak: the resident memory of all processes together. Beside a ratio it is the highest of the rounds, Sheaf's
  and then the peer's; for a contender it is the median.
`;

/**
 * Returns the report with this section. It replaces the one with the same heading, or is added at
 * the end.
 *
 * @param report the current report; empty for a new one
 * @param section begins with a line `## TITLE`, and has no other line of that form
 */
export function putSection(report: string, section: string): string {
  const [, ...sections] = report.split(/^(?=## )/m);
  const put = `${section.trimEnd()}\n`;
  const place = sections.findIndex((one) => headingOf(one) === headingOf(put));
  if (place === -1) sections.push(put);
  else sections[place] = put;
  return [HEAD, ...sections.map((one) => `${one.trimEnd()}\n`)].join("\n");
}

function headingOf(section: string): string {
  return section.slice(0, section.indexOf("\n"));
}
