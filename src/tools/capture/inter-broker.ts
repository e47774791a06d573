import { hasVersion } from '../../protocol/codec/message.ts'
import { fetchingReplica } from '../../protocol/fetch-replica.ts'
import { FetchRequest } from '../../protocol/schema/fetch.ts'
import type { Exchange } from './exchange.ts'
import { readRequest } from './explain/story/reading.ts'

/** APIs that only brokers and controllers send. */
const BROKER_APIS: ReadonlySet<string | undefined> = new Set([
  'AllocateProducerIds',
  'AlterPartition',
  'AssignReplicasToDirs',
  'BeginQuorumEpoch',
  'BrokerHeartbeat',
  'BrokerRegistration',
  'ControllerRegistration',
  'DeleteShareGroupState',
  'EndQuorumEpoch',
  'Envelope',
  'FetchSnapshot',
  'InitializeShareGroupState',
  'ReadShareGroupState',
  'ReadShareGroupStateSummary',
  'UpdateRaftVoter',
  'Vote',
  'WriteShareGroupState',
])
/** The client ids of brokers, which also send requests that clients can send. */
const BROKER_CLIENT_ID =
  /^(raft-client-\d+|(broker|controller)-\d+-to-controller|broker-\d+-(fetcher-\d+|consumed-topics|shutdown|txn-marker-sender|add-partitions-to-txn-manager|share-(offsets|persister)))$/
/** The first version of AddPartitionsToTxn that is reserved for brokers (KIP-890). */
const BROKER_ADD_PARTITIONS_VERSION = 4

export const isBrokerApi = (api: string | undefined): boolean => BROKER_APIS.has(api)

export const isBrokerClientId = (clientId: string | null | undefined): boolean =>
  BROKER_CLIENT_ID.test(clientId ?? '')

/** The client ids with which nodes connect to controllers. */
const CONTROLLER_CLIENT_ID = /^(raft-client-\d+|(broker|controller)-\d+-to-controller)$/
const CONTROLLER_APIS =
  /^(BrokerHeartbeat|(Broker|Controller)Registration|AlterPartition|AllocateProducerIds|AssignReplicasToDirs|Envelope)$/

/** Whether a node sent a request to a controller. */
export const isToController = ({ api, clientId }: Exchange): boolean =>
  CONTROLLER_CLIENT_ID.test(clientId ?? '') || CONTROLLER_APIS.test(api ?? '')

/** Whether a broker or a controller sent a request. */
export function isFromBroker({ api, version = 0, clientId, request }: Exchange): boolean {
  if (isBrokerClientId(clientId) || BROKER_APIS.has(api)) return true
  if (api === 'AddPartitionsToTxn') return version >= BROKER_ADD_PARTITIONS_VERSION
  if (api !== 'Fetch' || !hasVersion(FetchRequest, version)) return false
  return fetchingReplica(readRequest(FetchRequest, version, request)) >= 0
}
