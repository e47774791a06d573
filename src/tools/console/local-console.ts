import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import { Admin } from '../admin/admin.ts'
import { sessionIn } from '../capture/explain/story/session-in.ts'
import type { HasFault } from '../diagnostics/diagnosis/evidence/evidence.ts'
import { entriesOf, isInjected } from '../diagnostics/diagnosis/evidence/injected.ts'
import { localEvidence } from '../diagnostics/diagnosis/evidence/local-group-state.ts'
import type { ConsoleFactory, ControlContext } from '../embedded/control/context.ts'
import type { Fault } from '../embedded/faults/faults.ts'
import type { BrokerNode } from '../embedded/nodes/broker-node.ts'
import { brokerFaults, clusterFaults, injectedFaults, remoteFaults } from './cluster/faults.ts'
import type { ConsoleContext } from './context.ts'
import { LocalCluster } from './diagram/local-cluster.ts'
import type { NodeFiles } from './log-files/log-files.ts'
import { consoleHandler } from './server/console-handler.ts'

/** Creates the console for the brokers in this process. */
export const localConsole: ConsoleFactory = (context, failureOf) =>
  consoleHandler({
    context: consoleContext(context),
    // The page is large, and only browsers need it.
    files: async () => (await import('./page.ts')).pageFiles(),
    failureOf,
  })

function consoleContext(context: ControlContext): ConsoleContext {
  const running = () => context.nodes.filter(({ isRunning }) => isRunning)
  const { clusterParts } = context
  const local = new LocalCluster(context)
  const histories = () => context.nodes.map(({ history }) => history)
  return {
    brokers: context.working,
    admin: new Admin(context.working),
    bootstrapServers: () => context.broker.bootstrapServers,
    nowMs: context.nowMs,
    schemas: context.schemas,
    bindings: context.bindings,
    local,
    hasControls: true,
    hasCertificate: context.broker.authority !== undefined,
    hasFault: activeFaultTest(context),
    clusterFaults: () => [
      ...(clusterParts ? clusterFaults(clusterParts) : remoteFaults(local)),
      ...brokerFaults(local, context.broker.faults.active),
      ...injectedFaults(context.broker.faults.active),
    ],
    metadataLog: () => {
      const servers = [
        ...(clusterParts?.controllers ?? []),
        ...running().map((node) => node.running.server),
      ]
      return servers
        .map(({ metadataLog }) => metadataLog)
        .sort((a, b) => b.highWatermark - a.highWatermark)[0]
    },
    logFiles: () => running().map(filesOf),
    recording: context.recording,
    fetchSession: (broker, id) => {
      const node = running().find(({ nodeId }) => nodeId === broker)
      return node && sessionIn(node.running.services, id)
    },
    histories,
    localEvidence: () => localEvidence(context.working(), context.deliveries, histories()),
    journal: context.journal,
    startJournal: context.record,
    shareRecords: (groupId, query) => context.broker.shareGroup(groupId).records(query),
    findBroker: async (wanted) => {
      const node = running().find(({ nodeId, failure }) =>
        wanted === undefined ? failure === undefined : nodeId === wanted,
      )
      if (node !== undefined) return { nodeId: node.nodeId, client: node.running.client }
      throw new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, 'The broker is not running')
    },
    logger: context.logger,
  }
}

const activeFaultTest =
  ({ broker, journal }: ControlContext): HasFault =>
  (api, failure) => {
    const fired = broker.faults.active.filter((each) => hasFired(each, api))
    if (fired.length === 0 || failure === undefined) return fired.length > 0
    const last = entriesOf(journal?.entries() ?? [], api, failure).at(-1)
    if (last !== undefined) return isInjected(last)
    // The journal was off, so only the fault's own error can be its effect.
    return fired.some(
      ({ spec }) =>
        failure.error === undefined ||
        (spec.kind === 'error' && errorOf(spec.error) === failure.error),
    )
  }

const errorOf = (error: string | number): string =>
  typeof error === 'number' ? errorName(error) : error

function hasFired({ hits, spec }: Fault, name: string): boolean {
  const api = 'api' in spec ? (spec.api ?? '*') : '*'
  return hits > 0 && (api === '*' || [api].flat().some((each) => each === name))
}

function filesOf({ nodeId, disk, running }: BrokerNode): NodeFiles {
  const { logs } = running.services
  return {
    nodeId,
    disk,
    directories: [...new Set([...logs.directories, logs.metadataDirectory])],
    logs: () => [...logs.logs(), running.server.metadataLog],
  }
}
