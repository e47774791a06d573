import { compactedOffsets, type DiagramRecord, type DiagramState } from '../../diagram/model.ts'

/** Explains the symbols that the current picture uses. */
export function Legend({ state: { partitions, groups } }: { state: DiagramState }) {
  const replicas = partitions.flatMap((each) => each.replicas)
  const records = replicas.flatMap((each) => each.records ?? [])
  const has = (kind: DiagramRecord['kind']) => records.some((each) => each.kind === kind)
  const hasFollowers = replicas.length > partitions.length
  const hasProgress = groups.some(({ progress }) =>
    progress.some(({ committed, position }) => (committed ?? position) !== undefined),
  )
  const cells = [
    [records.length > 0, 'data', 'replicated', '7', 'record at offset 7'],
    [hasFollowers, 'data', 'unreplicated', '7', 'above the high watermark'],
    [replicas.some((each) => each.truncation), 'data', 'truncated', '7', 'truncated'],
    [has('open'), 'open', 'replicated', '7', 'open transaction'],
    [has('aborted'), 'aborted', 'replicated', '7', 'aborted'],
    [has('commit'), 'commit', 'replicated', 'C', 'commit marker'],
    [has('abort'), 'abort', 'replicated', 'A', 'abort marker'],
    [has('tombstone'), 'tombstone', 'replicated', '∅', 'tombstone'],
  ] as const
  const marks = [
    [
      replicas.length > 0,
      'hw',
      'high watermark: all in-sync replicas (ISR) have the records before it',
    ],
    [hasFollowers, 'follower-hw', "a follower's copy of it, from its last Fetch response"],
    [replicas.some((each) => compactedOffsets(each).length > 0), 'gap', 'removed by compaction'],
    [hasProgress, 'committed', 'committed offset'],
    [hasProgress, 'position', 'position (last fetch offset)'],
    [hasProgress, 'lag', 'lag'],
    [true, 'idle', 'heartbeat or idle fetch'],
  ] as const
  return (
    <ul class="dg-legend" aria-label="Legend">
      {cells
        .filter(([isUsed]) => isUsed)
        .map(([, kind, replication, symbol, meaning]) => (
          <li key={meaning}>
            <span
              class="dg-cell"
              data-kind={kind}
              data-replication={replication}
              aria-hidden="true"
            >
              {symbol}
            </span>
            {meaning}
          </li>
        ))}
      {records.some(({ startsEpoch }) => startsEpoch) && <EpochSample />}
      {marks
        .filter(([isUsed]) => isUsed)
        .map(([, kind, meaning]) => (
          <li key={kind}>
            <i class={`dg-${kind}`} />
            {meaning}
          </li>
        ))}
      <li>
        <b class="dg-by-client">⟶</b>request
      </li>
      <li>Select a node, request or record for details.</li>
    </ul>
  )
}

const EpochSample = () => (
  <li>
    <span class="dg-cell" data-epoch="1" aria-hidden="true">
      7
    </span>
    first record of leader epoch 1
  </li>
)
