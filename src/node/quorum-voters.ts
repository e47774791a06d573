import { NodeClients } from '../client/node-clients.ts'
import { NO_ERROR } from '../controller/api-error.ts'
import type { Quorum } from '../controller/quorum-controller.ts'
import { quorumDescription } from '../raft/wire/describe-quorum.ts'
import { VoterChanges } from '../raft/wire/voter-changes.ts'
import { VoterRegistration } from '../raft/wire/voter-registration.ts'
import { controllerListener } from './metadata-quorum.ts'
import type { ClusterLog, SharedServer } from './shared-server.ts'

/** This controller's view of the voter set, and changes to that set (KIP-853). */
export interface QuorumVoters {
  readonly changes: VoterChanges
  /** The quorum operations that the controller uses. */
  readonly quorum: Quorum
}

/** @param isReachable whether other nodes can connect to this controller, which it needs to join their quorum */
export function openQuorumVoters(
  shared: SharedServer,
  { quorum: { raft } }: ClusterLog,
  isReachable: boolean,
): QuorumVoters {
  const { clusterId, nodeId, startConfig, shutdownHooks, options } = shared
  const { network, clocks, random, logger } = options
  const requestTimeoutMs = startConfig.get('controller.quorum.request.timeout.ms')
  const clients = new NodeClients({
    network,
    clock: clocks.pacing,
    random,
    security: shared.security.controllerClient,
    clientId: `raft-client-${nodeId}`,
    requestTimeoutMs,
  })
  shutdownHooks.add(() => clients.close())
  const listenerName = controllerListener(startConfig)
  const changes = new VoterChanges({ clusterId, raft, listenerName, clients })
  if (isReachable) {
    const own = new VoterRegistration({
      self: raft.core.asVoter,
      clusterId,
      raft,
      clients,
      clock: clocks.pacing,
      logger,
      periodMs: startConfig.get('controller.quorum.fetch.timeout.ms'),
      autoJoin: startConfig.get('controller.quorum.auto.join.enable'),
      timeoutMs: requestTimeoutMs,
    })
    shutdownHooks.add(() => own.close())
  }
  const quorum: Quorum = {
    get kraftVersion() {
      return raft.core.kraftVersion
    },
    describe: (request) => quorumDescription(raft, request, clocks.pacing),
    requireUpgradable: () => raft.checkVoterChange({ type: 'upgrade' }),
    upgrade: () => void raft.changeVoters({ type: 'upgrade' }),
    voterHandlers: {
      AddRaftVoter: (request) => changes.add(request).then(() => NO_ERROR),
      RemoveRaftVoter: (request) => changes.remove(request).then(() => NO_ERROR),
    },
  }
  return { changes, quorum }
}
