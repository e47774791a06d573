import type { GroupDescription } from '../../admin/views.js'
import { formatDuration } from '../../util/format.js'
import type { ShareDeliveries } from '../inspect/share-deliveries.js'
import type { LocalBrokers } from '../local-broker.js'
import { type Finding, finding } from './finding.js'
import { type ShareState, shareStateOf } from './share-state.js'

/** The state of a group that no Kafka API reports. It is available only for brokers in this process. */
export interface LocalGroupState {
  /** Present only for share groups. */
  readonly sharing?: ShareState
  /** These do not depend on the capture, which may have started after their cause. */
  readonly coordinatorFindings?: readonly Finding[]
  /** Derived from the console's samples of the group, for any broker. */
  readonly monitorFindings?: readonly Finding[]
}

export async function localGroupState(
  running: LocalBrokers,
  deliveries: ShareDeliveries,
  group: GroupDescription,
): Promise<LocalGroupState> {
  const coordinatorFindings = running.each
    .flatMap(({ groups }) => [...groups.partitions.loaded()])
    .flatMap(({ machine: { connections } }) => [
      ...connections
        .awaitedMembers(group.groupId)
        .map(({ memberId, disconnectedMs, session, advice }) =>
          finding(
            'disconnected-member',
            `Group ${group.groupId} waits for member ${memberId}, whose client closed its connection ${formatDuration(disconnectedMs)} ago. Its session timeout of ${formatDuration(session.delayMs)} expires in ${formatDuration(Math.max(0, session.delayMs - session.elapsedMs))}. ${advice}.`,
          ),
        ),
      ...connections
        .incidentsOf(group.groupId)
        .map(({ kind, text, ageMs }) => finding(kind, `${formatDuration(ageMs)} ago: ${text}.`)),
    ])
  if (group.type !== 'share') return { coordinatorFindings }
  return { coordinatorFindings, sharing: await shareStateOf(deliveries, group) }
}
