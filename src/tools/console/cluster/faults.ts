import type { DegradedLink } from '../../embedded/cluster/cluster-network.ts'
import type { ClusterParts } from '../../embedded/cluster/cluster-parts.ts'
import { FIRST_CONTROLLER, machineOf } from '../../embedded/cluster/cluster-settings.ts'
import { concernsBroker } from '../../embedded/faults/fault-registry.ts'
import type { FaultKind } from '../../embedded/faults/fault-spec.ts'
import type { Fault } from '../../embedded/faults/faults.ts'
import type { LocalCluster } from '../diagram/local-cluster.ts'

/** An active fault of a node or of the network. */
export interface ClusterFault {
  readonly kind:
    | 'stopped'
    | 'paused'
    | 'isolated'
    | 'degraded'
    | 'fenced'
    | 'failed'
    | 'down'
    | 'injected'
  /** Undefined for a degraded link, an injected fault, and for a broker in another process. */
  readonly nodeId?: number
  readonly text: string
}

export const isInjectedOutage = ({ kind, nodeId }: ClusterFault): boolean =>
  nodeId !== undefined && ['down', 'paused', 'isolated', 'fenced'].includes(kind)

export function clusterFaults(parts: ClusterParts): readonly ClusterFault[] {
  const inactive = parts.nodes
    .filter(({ isRunning, isPaused }) => !isRunning || isPaused)
    .map(({ nodeId, isRunning, isKilled }): ClusterFault => {
      const kind = isRunning ? 'paused' : 'stopped'
      return { kind, nodeId, text: `Broker ${nodeId} ${isKilled ? 'was killed' : `is ${kind}`}.` }
    })
  return [
    ...inactive,
    ...parts.controllerNodes
      .filter(({ server }) => server === undefined)
      .map(
        ({ nodeId, isKilled }): ClusterFault => ({
          kind: 'stopped',
          nodeId,
          text: `Controller ${nodeId} ${isKilled ? 'was killed' : 'is stopped'}.`,
        }),
      ),
    ...[...parts.isolated].flatMap((nodeId) => isolation(parts, nodeId)),
    ...parts.network.degraded.flatMap(degradation),
  ]
}

/** Summarizes the active faults of the control API in one entry. */
export function injectedFaults(active: readonly Fault[]): readonly ClusterFault[] {
  if (active.length === 0) return []
  const kinds = new Set(active.map(({ spec }) => spec.kind))
  const count =
    active.length === 1 ? 'An injected fault is' : `${active.length} injected faults are`
  return [{ kind: 'injected', text: `${count} active: ${[...kinds].join(', ')}.` }]
}

/** Lists the started brokers that cannot serve clients, because of a fatal error or an injected fault. */
export function brokerFaults(
  local: LocalCluster,
  active: readonly Fault[],
): readonly ClusterFault[] {
  return local.brokers
    .filter(({ isRunning }) => isRunning)
    .flatMap(({ nodeId, failure }) => {
      const has = (kind: FaultKind): boolean =>
        active.some(({ spec }) => spec.kind === kind && concernsBroker(spec, nodeId))
      const faults: ClusterFault[] = []
      if (failure !== undefined)
        faults.push({
          kind: 'failed',
          nodeId,
          text: `Broker ${nodeId} has failed, and needs a restart.`,
        })
      if (has('down'))
        faults.push({ kind: 'down', nodeId, text: `Broker ${nodeId} refuses connections.` })
      if (has('fenceBroker'))
        faults.push({ kind: 'fenced', nodeId, text: `Broker ${nodeId} is fenced.` })
      return faults
    })
}

/** Of a broker in another process, only its fencing is known. */
export const remoteFaults = (local: LocalCluster): readonly ClusterFault[] =>
  local
    .nodes()
    .filter(({ state, isFenced }) => state === 'remote' && isFenced)
    .map(({ nodeId }) => ({ kind: 'fenced', text: `Broker ${nodeId} is fenced.` }))

/** Describes the links that are blocked now. Resuming a paused broker reopens its links. */
function isolation({ nodes, controllers, network }: ClusterParts, nodeId: number): ClusterFault[] {
  const others = [...nodes, ...controllers].map((each) => each.nodeId).filter((id) => id !== nodeId)
  const names = (isBlocked: (other: string) => boolean): string => {
    const blocked = others.filter((id) => isBlocked(machineOf(id)))
    return blocked.length === others.length ? 'all other nodes' : blocked.map(nodeName).join(', ')
  }
  const to = names((other) => network.isCut(machineOf(nodeId), other))
  const from = names((other) => network.isCut(other, machineOf(nodeId)))
  if (to === '' && from === '') return []
  const traffic =
    to === from
      ? `to and from ${to}`
      : [to && `to ${to}`, from && `from ${from}`].filter(Boolean).join(' and ')
  return [
    { kind: 'isolated', nodeId, text: `Traffic of ${nodeName(nodeId)} is blocked ${traffic}.` },
  ]
}

function degradation({ from, to, delayMs, loss }: DegradedLink): ClusterFault[] {
  const effects = [
    delayMs > 0 && `${delayMs} ms of added latency`,
    loss > 0 && `${Number((loss * 100).toPrecision(6))}% packet loss`,
  ].filter(Boolean)
  if (effects.length === 0) return []
  const text = `Traffic from ${nodeName(from)} to ${nodeName(to)} has ${effects.join(' and ')}.`
  return [{ kind: 'degraded', text }]
}

function nodeName(nodeId: number | undefined): string {
  if (nodeId === undefined) return 'any node'
  return `${nodeId < FIRST_CONTROLLER ? 'broker' : 'controller'} ${nodeId}`
}
