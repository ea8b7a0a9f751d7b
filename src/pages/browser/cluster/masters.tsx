/** The masters as their leader sees them. Without a leader, each master reports its own state. */

import type { JSX } from "preact";
import { durationInWords } from "../../../base/wording/duration.ts";
import { counted, withCommas } from "../../../base/wording/numbers.ts";
import type { ClusterMember, LeaderlessCluster } from "../../api.ts";
import { Headline } from "../job/headline.tsx";
import { Section } from "../parts/section.tsx";
import { ShellCommand } from "../parts/sentences.tsx";

export function MasterList({
  members,
}: {
  readonly members: readonly ClusterMember[];
}): JSX.Element {
  const silent = members.find(({ isReachable }) => !isReachable);
  const others = members.filter(({ isReachable }) => isReachable).map(({ address }) => address);
  return (
    <Section name="masters" title="Masters">
      <table>
        <thead>
          <tr>
            <th>Master</th>
            <th class="wide">Address</th>
            <th>Role</th>
            <th>Answers</th>
            <th class="num">Behind</th>
          </tr>
        </thead>
        <tbody>
          {members.map(({ member, address, role, isReachable, behind, silentMs }) => (
            <tr key={member}>
              <td>{member}</td>
              <td class="wide">{address}</td>
              <td>{role === "leader" ? <b>{role}</b> : role}</td>
              <td class={isReachable ? "" : "bad"}>{isReachable ? "yes" : silence(silentMs)}</td>
              <td class="num">{counted(behind, "entry", "entries")}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {silent !== undefined && (
        <>
          <p class="dim">If a master is permanently lost, replace it with a new one:</p>
          <ShellCommand
            text={`sheaf cluster replace ${silent.member}=HOST:PORT --masters ${others.join(",")}`}
          />
        </>
      )}
    </Section>
  );
}

function silence(ms: number | undefined): string {
  return ms === undefined ? "no" : `not for ${durationInWords(ms)}`;
}

export function LeaderlessMasters({ masters }: LeaderlessCluster): JSX.Element {
  const answering = masters.filter(({ status }) => status !== undefined).length;
  const needed = Math.floor(masters.length / 2) + 1;
  const answers = `${answering} of the ${counted(masters.length, "master")} ${answering === 1 ? "answers" : "answer"}; ${withCommas(needed)} ${needed === 1 ? "is" : "are"} needed.`;
  return (
    <>
      <Headline
        sentences={[
          [{ strong: "No master leads, so no task begins and no job is accepted." }],
          [answers],
          ["Running attempts continue."],
        ]}
      />
      <Section name="masters" title="Masters">
        <table>
          <thead>
            <tr>
              <th>Address</th>
              <th>Answers</th>
              <th>Role</th>
              <th class="num wide">Term</th>
              <th class="num">Log</th>
            </tr>
          </thead>
          <tbody>
            {masters.map(({ peer, status, reason }) => {
              // A master that does not lead reports only itself.
              const own = status?.members[0];
              return (
                <tr key={peer}>
                  <td>{peer}</td>
                  <td class={status === undefined ? "bad" : ""}>
                    {status === undefined
                      ? `no${reason === undefined ? "" : `: ${reason}`}`
                      : "yes"}
                  </td>
                  <td>{own?.role}</td>
                  <td class="num wide">{status !== undefined && withCommas(status.term)}</td>
                  <td class="num">{own !== undefined && withCommas(own.matchIndex)}</td>
                </tr>
              );
            })}
          </tbody>
        </table>
      </Section>
    </>
  );
}
