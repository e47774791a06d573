import { encodeRequestFrame, encodeResponseFrame } from '../../../protocol/codec/headers.ts'
import { encodeToBuffer } from '../../../protocol/codec/index.ts'
import {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from '../../../protocol/schema/alter-partition.ts'
import {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../../../protocol/schema/assign-replicas-to-dirs.ts'
import {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
} from '../../../protocol/schema/broker-heartbeat.ts'
import {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from '../../../protocol/schema/broker-registration.ts'
import {
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
} from '../../../protocol/schema/controller-registration.ts'
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../protocol/schema/delete-topics.ts'
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from '../../../protocol/schema/describe-cluster.ts'
import { EnvelopeRequest, EnvelopeResponse } from '../../../protocol/schema/envelope.ts'
import { DefaultPrincipalData } from '../../../protocol/schema/principal.ts'
import {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from '../../../protocol/schema/unregister-broker.ts'
import {
  UnregisterControllerRequest,
  UnregisterControllerResponse,
} from '../../../protocol/schema/unregister-controller.ts'
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../../../protocol/schema/update-features.ts'
import { type Examples, example } from './example.ts'
import {
  CLUSTER,
  controllerListenerOf,
  DIRECTORY_2,
  INCARNATION,
  listenerOf,
  ORDERS,
} from './scenario.ts'

const broker = { brokerId: 2, brokerEpoch: 118 }
const fine = { errorCode: 0, errorMessage: null }
const features = [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 29 }]
const ann = { type: 'User', name: 'ann', tokenAuthenticated: false }
/** A principal is prefixed with its version. */
const principal = Buffer.concat([Buffer.alloc(2), encodeToBuffer(DefaultPrincipalData, 0, ann)])
/** An envelope carries frames without their size prefix. */
const withoutSize = (frame: readonly Buffer[]) => Buffer.concat(frame).subarray(4)
const passedOn = withoutSize(
  encodeRequestFrame(
    DeleteTopicsRequest,
    6,
    { correlationId: 3, clientId: 'admin-1' },
    { topics: [{ name: null, topicId: ORDERS }], timeoutMs: 30_000 },
  ),
)
const answered = withoutSize(
  encodeResponseFrame(DeleteTopicsResponse, 6, 3, {
    responses: [{ name: 'orders', topicId: ORDERS, errorCode: 0 }],
  }),
)

export const clusterExamples: Examples = {
  AlterPartition: example(
    'broker-2',
    AlterPartitionRequest,
    {
      ...broker,
      topics: [
        {
          topicId: ORDERS,
          partitions: [
            {
              partitionIndex: 0,
              leaderEpoch: 5,
              newIsrWithEpochs: [broker, { brokerId: 1, brokerEpoch: 112 }],
              partitionEpoch: 7,
            },
          ],
        },
      ],
    },
    AlterPartitionResponse,
    {
      errorCode: 0,
      topics: [
        {
          topicId: ORDERS,
          partitions: [
            {
              partitionIndex: 0,
              errorCode: 0,
              leaderId: 2,
              leaderEpoch: 5,
              isr: [2, 1],
              partitionEpoch: 8,
            },
          ],
        },
      ],
    },
  ),
  UpdateFeatures: example(
    'admin-1',
    UpdateFeaturesRequest,
    { featureUpdates: [{ feature: 'group.version', maxVersionLevel: 1 }] },
    UpdateFeaturesResponse,
    fine,
  ),
  Envelope: example(
    'broker-2',
    EnvelopeRequest,
    {
      requestData: passedOn,
      requestPrincipal: principal,
      clientHostAddress: Buffer.from([10, 0, 0, 7]),
    },
    EnvelopeResponse,
    { responseData: answered, errorCode: 0 },
  ),
  DescribeCluster: example(
    'admin-1',
    DescribeClusterRequest,
    { includeClusterAuthorizedOperations: false },
    DescribeClusterResponse,
    {
      errorCode: 0,
      errorMessage: null,
      clusterId: CLUSTER,
      controllerId: 1,
      brokers: [
        { brokerId: 1, host: 'kafka-1', port: 9092, rack: 'zone-a' },
        { brokerId: 2, host: 'kafka-2', port: 9092, rack: 'zone-b' },
      ],
    },
  ),
  BrokerRegistration: example(
    'broker-2',
    BrokerRegistrationRequest,
    {
      brokerId: 2,
      clusterId: CLUSTER,
      incarnationId: INCARNATION,
      listeners: [{ ...listenerOf(2), securityProtocol: 0 }],
      features,
      rack: 'zone-b',
      logDirs: [DIRECTORY_2],
    },
    BrokerRegistrationResponse,
    { errorCode: 0, brokerEpoch: 118 },
  ),
  BrokerHeartbeat: example(
    'broker-2',
    BrokerHeartbeatRequest,
    { ...broker, currentMetadataOffset: 5121, wantFence: false, wantShutDown: false },
    BrokerHeartbeatResponse,
    { errorCode: 0, isCaughtUp: true, isFenced: false, shouldShutDown: false },
  ),
  UnregisterBroker: example(
    'admin-1',
    UnregisterBrokerRequest,
    { brokerId: 4 },
    UnregisterBrokerResponse,
    { errorCode: 102, errorMessage: null },
  ),
  UnregisterController: example(
    'admin-1',
    UnregisterControllerRequest,
    { controllerId: 4 },
    UnregisterControllerResponse,
    { errorCode: 0, errorMessage: '' },
  ),
  ControllerRegistration: example(
    'controller-3',
    ControllerRegistrationRequest,
    {
      controllerId: 3,
      incarnationId: INCARNATION,
      zkMigrationReady: false,
      listeners: [{ ...controllerListenerOf(3), securityProtocol: 0 }],
      features,
    },
    ControllerRegistrationResponse,
    fine,
  ),
  AssignReplicasToDirs: example(
    'broker-2',
    AssignReplicasToDirsRequest,
    {
      ...broker,
      directories: [
        { id: DIRECTORY_2, topics: [{ topicId: ORDERS, partitions: [{ partitionIndex: 0 }] }] },
      ],
    },
    AssignReplicasToDirsResponse,
    {
      errorCode: 0,
      directories: [
        {
          id: DIRECTORY_2,
          topics: [{ topicId: ORDERS, partitions: [{ partitionIndex: 0, errorCode: 0 }] }],
        },
      ],
    },
  ),
}
