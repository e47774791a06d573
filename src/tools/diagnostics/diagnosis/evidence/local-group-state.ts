import type { ExpiredMember, GroupIncident } from '../../../../coordinator/group/group-incidents.ts'
import type { MemberConnections } from '../../../../coordinator/group/member-connections.ts'
import { formatDuration } from '../../../../util/format.ts'
import type { GroupDescription } from '../../../admin/views.ts'
import type { ClientHistory } from '../../history/client-history.ts'
import type { ShareDeliveries } from '../../inspect/share-deliveries.ts'
import type { LocalBrokers } from '../../local-broker.ts'
import { HistoryView } from './history-view.ts'
import { type ShareState, shareStateOf } from './share-state.ts'

/** An event or a state that the group coordinator has recorded. */
export interface CoordinatorReport {
  readonly kind: GroupIncident['kind'] | 'disconnected-member'
  readonly text: string
  /** The time in ms since a past incident. */
  readonly ageMs?: number
  readonly members?: readonly string[]
}

/** The state of a group that no Kafka API reports. It is available only for brokers in this process. */
export interface LocalGroupState {
  /** Present only for share groups. */
  readonly sharing?: ShareState
  /** These do not depend on the capture, which may have started after their cause. */
  readonly coordinatorReports?: readonly CoordinatorReport[]
  /** By partition name, the offset of the owner's first fetch. */
  readonly startOffsets?: Readonly<Record<string, number | undefined>>
}

export type LocalStateLookup = (group: GroupDescription) => Promise<LocalGroupState>

/** The evidence that only brokers in this process provide. It is valid for one diagnosis. */
export interface LocalEvidence {
  readonly histories: readonly ClientHistory[]
  readonly expiredMembers: readonly ExpiredMember[]
  /** Whether sessions expire only when the clock is advanced. */
  readonly isClockVirtual: boolean
  readonly localState: LocalStateLookup
}

export function localEvidence(
  running: LocalBrokers,
  deliveries: ShareDeliveries,
  histories: readonly ClientHistory[],
): LocalEvidence {
  const { topicsById } = running.services.metadata
  const history = new HistoryView(histories, (id) => topicsById.get(id)?.name ?? id)
  const coordinators = running.each
    .flatMap(({ groups }) => [...groups.partitions.loaded()])
    .map(({ machine }) => machine.connections)
  return {
    histories,
    expiredMembers: coordinators.flatMap(({ expired }) => expired.list()),
    isClockVirtual: running.services.clocks.logical.behindMs !== undefined,
    localState: async (group) => ({
      ...(await coordinatorState(coordinators, deliveries, group)),
      startOffsets: startOffsets(group, history),
    }),
  }
}

function startOffsets(
  { groupId, members }: GroupDescription,
  history: HistoryView,
): Record<string, number | undefined> {
  const offsets: Record<string, number | undefined> = {}
  for (const { memberId, assignment } of members) {
    const places = assignment.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    )
    for (const place of places)
      offsets[history.nameOf(place)] = history.startOffset(groupId, memberId, place)
  }
  return offsets
}

async function coordinatorState(
  coordinators: readonly MemberConnections[],
  deliveries: ShareDeliveries,
  group: GroupDescription,
): Promise<LocalGroupState> {
  const coordinatorReports = coordinators
    .filter((each) => each.has(group.groupId))
    .flatMap((connections): CoordinatorReport[] => [
      ...connections
        .awaitedMembers(group.groupId)
        .map(({ memberId, disconnectedMs, session, advice }) => ({
          kind: 'disconnected-member' as const,
          text: `Group ${group.groupId} waits for member ${memberId}, whose client closed its connection ${formatDuration(disconnectedMs)} ago. Its session timeout of ${formatDuration(session.delayMs)} expires in ${formatDuration(Math.max(0, session.delayMs - session.elapsedMs))}. ${advice}.`,
        })),
      ...connections.incidentsOf(group.groupId).map(({ kind, text, ageMs, memberId }) => ({
        kind,
        text: `${formatDuration(ageMs)} ago: ${text}.`,
        ageMs,
        ...(memberId && { members: [memberId] }),
      })),
    ])
  if (group.type !== 'share') return { coordinatorReports }
  return { coordinatorReports, sharing: await shareStateOf(deliveries, group) }
}
