import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { anchorOf, type DiagramRequest, type DiagramState } from '../../diagram/model.ts'
import { type Box, type Curve, headOf, placeLabel, routeBetween } from './curves.ts'
import type { PartProps } from './details.tsx'
import { useWidth } from './use-width.ts'

/** Time in ms of the cluster's clock for which a completed request is drawn. */
const VISIBLE_MS = 2500
const PREPARING_APIS = /^(ApiVersions|Metadata|ListOffsets|OffsetForLeaderEpoch)$/

interface Arrow {
  readonly key: string
  readonly request: DiagramRequest
  readonly path: string
  readonly curve: Curve
  readonly text: string
  readonly label: Box | undefined
}

/** Draws the recent requests between those elements of its parent that have a `data-anchor`. */
export function Arrows({ state, onSelect }: PartProps) {
  const layer = useRef<HTMLDivElement>(null)
  const width = useWidth(layer)
  const [arrows, setArrows] = useState<readonly Arrow[]>([])
  useLayoutEffect(() => setArrows(layOut(state, measure(layer.current!))), [state, width])
  return (
    <div class="dg-arrows" ref={layer}>
      <svg aria-hidden="true">
        {arrows.map(({ key, request, path, curve }) => (
          <g key={key} class={styleOf(request)}>
            <path class="dg-line" d={path} />
            {request.summary && (
              <path class="dg-head" d="M0,0 L-7,-3.5 L-7,3.5Z" transform={headOf(curve)} />
            )}
            {request.summary && <Dot request={request} path={path} />}
          </g>
        ))}
      </svg>
      {arrows.map(
        ({ key, request, text, label }) =>
          label && (
            <button
              key={key}
              type="button"
              // Labels appear only briefly. The list of requests is the keyboard's way to them.
              tabIndex={-1}
              class={`dg-label ${styleOf(request)}`}
              style={{ left: `${label.x}px`, top: `${label.y}px`, minWidth: `${label.width}px` }}
              title={request.summary?.text}
              onClick={() => onSelect({ request })}
            >
              {text}
            </button>
          ),
      )}
    </div>
  )
}

/** Travels to the receiver, and back with a response. It finishes one trip before it shows a later request. */
function Dot({ request, path }: { request: DiagramRequest; path: string }) {
  const [arrived, setArrived] = useState<DiagramRequest>()
  const travelling = useRef<DiagramRequest | undefined>(undefined)
  const isSame = arrived?.number === request.number
  if (!isSame || arrived.hasResponse !== request.hasResponse) travelling.current ??= request
  const trip = travelling.current
  if (trip === undefined) return null
  const way = !trip.hasResponse ? 'out' : trip.number === arrived?.number ? 'back' : 'both'
  const onEnd = () => {
    travelling.current = undefined
    setArrived(trip)
  }
  return (
    <path
      key={`${trip.number}/${way}`}
      class="dg-dot"
      data-way={way}
      d={path}
      pathLength={100}
      onAnimationEnd={onEnd}
    />
  )
}

const hasFailed = ({ summary }: DiagramRequest): boolean => summary?.tone === 'bad'

function styleOf(request: DiagramRequest): string {
  if (request.summary === undefined) return 'dg-routine'
  return hasFailed(request) ? 'dg-failed' : `dg-by-${request.kind}`
}

function measure(layer: HTMLElement): ReadonlyMap<string | undefined, Box> {
  const origin = layer.getBoundingClientRect()
  const elements = [...layer.parentElement!.querySelectorAll<HTMLElement>('[data-anchor]')]
  return new Map(
    elements.map((element) => {
      const { x, y, width, height } = element.getBoundingClientRect()
      return [element.dataset.anchor, { x: x - origin.x, y: y - origin.y, width, height }]
    }),
  )
}

/** Whether a request's link is now down or unused, or the request only prepared its sender's later requests. */
function isOutdated(request: DiagramRequest, state: DiagramState): boolean {
  const { nodes, requests, partitions } = state
  const { kind, api, from, to, number, isRoutine } = request
  const states = nodes
    .filter(({ role, nodeId }) => [from, to].includes(anchorOf(role, nodeId)))
    .map(({ state }) => state)
  if (kind !== 'client' && states.includes('isolated')) return true
  if (isRoutine && (states.includes('stopped') || states.includes('killed'))) return true
  const later = requests.filter((each) => each.number > number && !each.isRoutine)
  if (kind === 'replication' && api === 'Fetch' && hasFailed(request))
    return later.length > 0 && !partitions.some(({ leader }) => anchorOf('broker', leader) === to)
  return PREPARING_APIS.test(api) && later.some((each) => each.from === from)
}

/** Creates one arrow for each sender and receiver, preferring their newest listed request. */
function layOut(state: DiagramState, boxes: ReadonlyMap<string | undefined, Box>): Arrow[] {
  const { requests, nowMs } = state
  const recent = requests
    .filter((each) => !isOutdated(each, state))
    .filter(
      ({ from, to, atMs, isPending }) =>
        from !== to && boxes.has(from) && boxes.has(to) && (isPending || nowMs - atMs < VISIBLE_MS),
    )
  const taken = [...boxes.values()]
  // A fixed order keeps the labels in their places.
  const pairs = [...Map.groupBy(recent, ({ from, to }) => `${from} to ${to}`)].sort(([a], [b]) =>
    b.localeCompare(a),
  )
  return pairs.map(([key, candidates]) => {
    const listed = candidates.filter(({ summary }) => summary)
    // The winner announces itself within milliseconds, which would hide its Vote request.
    const vote =
      listed[0]?.api === 'BeginQuorumEpoch' ? listed.find(({ api }) => api === 'Vote') : undefined
    const request = vote ?? listed[0] ?? candidates[0]!
    const { from, to, api, summary, isPending } = request
    const { path, curve } = routeBetween(boxes.get(from)!, boxes.get(to)!, [...boxes.values()])
    const text = `${hasFailed(request) ? '✕ ' : ''}${api}${isPending ? '…' : ''}`
    const label = summary && placeLabel(curve, text, taken)
    if (label) taken.push(label)
    return { key, request, path, curve, text, label }
  })
}
