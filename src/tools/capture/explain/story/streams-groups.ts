import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../../../protocol/schema/streams-group-heartbeat.ts'
import { listed } from '../../../../util/format.ts'
import { summarizer } from './sentence.ts'

const LEAVE_EPOCH = -1
const STATIC_LEAVE_EPOCH = -2

type Tasks = NonNullable<StreamsGroupHeartbeatResponse['activeTasks']>

const namesOf = (tasks: Tasks | null): readonly string[] =>
  (tasks ?? []).flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => `${subtopologyId}_${partition}`),
  )

/** Summarizes heartbeats of Kafka Streams with `group.protocol=streams` (KIP-1071). */
export const streamsSummarizer = summarizer(
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
  ({ request, response }) => {
    const { groupId, memberEpoch } = request
    const leaves = memberEpoch === LEAVE_EPOCH || memberEpoch === STATIC_LEAVE_EPOCH
    const does = leaves ? 'leaves' : memberEpoch === 0 ? 'joins' : 'sends a heartbeat to'
    const action = `${does} streams group ${groupId}`
    if (response?.errorCode !== ErrorCode.NONE || leaves) return { action }
    const { activeTasks, standbyTasks, warmupTasks, status } = response
    const causes = (status ?? []).map(({ statusDetail }) => statusDetail)
    if (activeTasks === null) {
      const isWarned = causes.length > 0
      const result =
        isWarned && memberEpoch === 0 ? 'assigned no tasks yet' : 'assignment unchanged'
      return { action, result, tone: isWarned ? 'warn' : 'quiet', causes }
    }
    const spare = [...namesOf(standbyTasks), ...namesOf(warmupTasks)]
    const also = spare.length === 0 ? '' : `, with standby or warm-up state for ${listed(spare)}`
    const active = namesOf(activeTasks)
    const result =
      active.length === 0
        ? `assigned no active tasks${also}`
        : `assigned task ${listed(active)}${also}`
    return { action, result, tone: causes.length > 0 ? 'warn' : 'good', causes }
  },
)
