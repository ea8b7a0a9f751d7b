/** Draws the node of one row of the graph, and the pieces of the edges within that row. */

import type { JSX } from "preact";
import type { Piece, Rails } from "./rails.ts";

const LANE_PX = 16;
/** The lanes of a wide graph move closer together, so that the text keeps its room. */
const WIDTH_PX_MAX = 128;
const MARGIN_PX = 10;
/** The node is level with the first line of the row's text. */
const NODE_Y = 18;
/** More than the height of any row. The drawing is cut at the row's end. */
const BELOW = 400;

export function Rail({
  rails,
  index,
  node,
}: {
  readonly rails: Rails;
  readonly index: number;
  /** `input`, `output`, or the state of a step. */
  readonly node: string;
}): JSX.Element {
  const { lane, pieces } = rails.rows[index]!;
  const gap = Math.min(LANE_PX, WIDTH_PX_MAX / rails.lanes);
  const xOf = (at: number): number => MARGIN_PX + at * gap;
  const x = xOf(lane);
  const isFiles = node === "input" || node === "output";
  const hasArrow = pieces.some(({ isBack, shape }) => isBack && /in|loop/.test(shape));
  return (
    <div class="rail" style={{ width: `${xOf(rails.lanes - 1) + MARGIN_PX}px` }}>
      <svg aria-hidden="true">
        {pieces.map((piece, at) => (
          <path
            key={at}
            class={`edge${piece.isSide ? " side" : ""}${piece.isBack ? " back" : ""}`}
            d={pathOf(piece, xOf(piece.lane), x)}
          />
        ))}
        {hasArrow && <path class="arrow" d={`M${x + 6} ${NODE_Y}l6 -4v8z`} />}
        {isFiles ? (
          <rect class={`node ${node}`} x={x - 5} y={NODE_Y - 5} width={10} height={10} />
        ) : (
          <circle class={`node ${node}`} cx={x} cy={NODE_Y} r={5} />
        )}
      </svg>
    </div>
  );
}

function pathOf({ shape, isBack }: Piece, lane: number, node: number): string {
  const y = NODE_Y;
  if (shape === "through") return `M${lane} 0V${BELOW}`;
  if (shape === "loop")
    return `M${node} ${y}c0 20 ${lane - node + 6} 20 ${lane - node + 6} 6q0 -6 -8 -6H${node}`;
  // Edges come in from above, so they never hide one that leads back and comes from the side.
  if (!isBack)
    return shape === "in"
      ? `M${lane} 0C${lane} 13 ${node} 1 ${node} ${y}`
      : `M${lane} ${y}V${BELOW}`;
  const [edge, corner] = shape === "out" ? [0, y - 8] : [BELOW, y + 8];
  return `M${lane} ${edge}V${corner}Q${lane} ${y} ${lane - 8} ${y}H${node}`;
}
