/** The table of waiting work, and what it is waiting for. */

import type { JSX } from "preact";
import type { ClusterWait } from "../../api.ts";
import { jobUrl } from "../address.ts";
import { Section } from "../parts/section.tsx";
import { clock } from "../words/times.ts";

export function Waits({
  waits,
}: {
  readonly waits: readonly ClusterWait[] | undefined;
}): JSX.Element | null {
  if (waits === undefined) return null;
  return (
    <Section name="waits" title="What waits, and for what">
      {waits.length === 0 ? (
        <p class="empty">Nothing waits.</p>
      ) : (
        <table>
          <thead>
            <tr>
              <th>Job</th>
              <th>What</th>
              <th>For</th>
              <th class="num">Since</th>
            </tr>
          </thead>
          <tbody>
            {waits.map(({ job, name, what, forWhat, sinceMs }) => (
              <tr key={`${job} ${what}`}>
                <td>
                  <a href={jobUrl(job)}>{name}</a>
                </td>
                <td>{what}</td>
                <td>{forWhat}</td>
                <td class="num">{clock(sinceMs)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Section>
  );
}
