import type { ListedGroup } from '../../admin/groups.ts'
import type { PrometheusText } from './prometheus-text.ts'

const CLASSIC_STATES = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty']
/** Kafka's state names for the group types with server-side assignment. */
const STATES = {
  consumer: ['Empty', 'Assigning', 'Reconciling', 'Stable', 'Dead'],
  share: ['Empty', 'Stable', 'Dead'],
  streams: ['Empty', 'NotReady', 'Assigning', 'Reconciling', 'Stable', 'Dead'],
} as const
const PREFIX = 'kafka_server_group_coordinator_metrics'

/** Adds group counts by type and state. */
export function groupMetrics(text: PrometheusText, groups: readonly ListedGroup[]): void {
  const ofType = (type: string) => groups.filter(({ groupType }) => groupType === type)
  const classic = ofType('classic')
  const name = (metric: string) => `kafka_coordinator_group_groupmetadatamanager_${metric}`
  text.gauge(name('numgroups'), 'Groups of the classic protocol', classic.length)
  for (const state of CLASSIC_STATES) {
    const count = classic.filter(({ groupState }) => groupState === state).length
    text.gauge(name(`numgroups${state.toLowerCase()}`), `Classic groups in state ${state}`, count)
  }
  text.metric(
    `${PREFIX}_group_count`,
    'gauge',
    'Groups by protocol',
    ['classic', ...Object.keys(STATES)].map((protocol) => [{ protocol }, ofType(protocol).length]),
  )
  for (const [type, states] of Object.entries(STATES)) {
    text.metric(
      `${PREFIX}_${type}_group_count`,
      'gauge',
      `Groups of the ${type} protocol by state`,
      states.map((state) => [
        { state },
        ofType(type).filter(({ groupState }) => groupState === state).length,
      ]),
    )
  }
}
