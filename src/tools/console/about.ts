import { VERSION } from '../../env/process/version.ts'
import { type Route, route } from '../http/route.ts'
import type { ClusterFault } from './cluster/faults.ts'
import type { ConsoleContext } from './context.ts'

/** An optional feature that is available only for samsa brokers. */
export type Capability = 'controls' | 'logFiles' | 'certificate'

export interface About {
  readonly version: string
  /** Bootstrap servers of the observed cluster. */
  readonly kafka: string
  readonly has: readonly Capability[]
  /** The brokers in this process. */
  readonly brokerIds: readonly number[]
  readonly faults: readonly ClusterFault[]
  /** Unix time in ms of the first request to this route. A new value means that samsa restarted. */
  readonly sinceMs: number
}

export function aboutRoutes(): readonly Route<ConsoleContext>[] {
  let sinceMs: number | undefined
  return [
    route({
      method: 'GET',
      path: '/about',
      handle: ({ context }): About => {
        sinceMs ??= context.recording.capture.nowMs()
        return {
          version: VERSION,
          kafka: context.bootstrapServers(),
          has: [
            ...(context.hasControls ? (['controls'] as const) : []),
            ...(context.logFiles ? (['logFiles'] as const) : []),
            ...(context.hasCertificate ? (['certificate'] as const) : []),
          ],
          brokerIds: context.local?.brokers.map(({ nodeId }) => nodeId) ?? [],
          faults: context.clusterFaults?.() ?? [],
          sinceMs,
        }
      },
    }),
  ]
}
