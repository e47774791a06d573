import type { Position } from '../../admin/inspect/lag.ts'
import {
  type DiagramGroup,
  type DiagramPartition,
  type GroupProgress,
  isSamePartition,
  leaderOf,
} from './model.ts'
import type { Traffic } from './traffic.ts'

interface Row {
  readonly progress: GroupProgress
  /** Undefined without a committed offset or a leader. */
  readonly commit: Position | undefined
}

/** Sets each group's progress in those partitions that it owns or has committed. */
export async function withProgress(
  groups: readonly DiagramGroup[],
  partitions: readonly DiagramPartition[],
  traffic: Traffic,
  lookUpLags: (positions: readonly Position[]) => Promise<ReadonlyMap<Position, number>>,
): Promise<DiagramGroup[]> {
  const rows = groups.map((group) => rowsOf(group, partitions, traffic))
  const lags = await lookUpLags(rows.flat().flatMap(({ commit }) => commit ?? []))
  return groups.map((group, i) => ({
    ...group,
    progress: rows[i]!.map(({ progress, commit }) => ({
      ...progress,
      lag: commit && lags.get(commit),
    })),
  }))
}

function rowsOf(
  group: DiagramGroup,
  partitions: readonly DiagramPartition[],
  traffic: Traffic,
): Row[] {
  // A share group tracks each record instead of an offset.
  if (group.type === 'share') return []
  return partitions.flatMap((each) => {
    const owner = group.members.find(({ assignment }) =>
      assignment.some((owned) => isSamePartition(owned, each)),
    )
    const committed = group.progress.find((known) => isSamePartition(known, each))?.committed
    if (owner === undefined && committed === undefined) return []
    const position = owner && traffic.position(group.groupId, owner.memberId, each, committed)
    return {
      progress: { topic: each.topic, partition: each.partition, committed, position },
      commit: committed === undefined ? undefined : positionAt(each, committed),
    }
  })
}

function positionAt(drawn: DiagramPartition, offset: number): Position | undefined {
  const { topic, partition, leader } = drawn
  const { offsets, isLastKnown } = leaderOf(drawn) ?? {}
  if (offsets === undefined || isLastKnown) return undefined
  return { place: { topic, partition, leader, ...offsets }, offset }
}
