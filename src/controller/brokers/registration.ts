import { METADATA_VERSION } from '../../metadata/features.ts'
import { DirectoryId } from '../../metadata/partition-record.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { recordVersions } from '../../metadata/record-versions.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import type {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from '../../protocol/schema/broker-registration.ts'
import type {
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
} from '../../protocol/schema/controller-registration.ts'
import type {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from '../../protocol/schema/unregister-broker.ts'
import type {
  UnregisterControllerRequest,
  UnregisterControllerResponse,
} from '../../protocol/schema/unregister-controller.ts'
import { NO_ERROR, toApiError } from '../api-error.ts'
import type { Decision, DecisionContext } from '../decision.ts'
import { hasInElr, hasInIsr, leadershipChanges } from '../topics/leadership.ts'
import { handleBrokerShutdown } from './broker-fencing.ts'

/** Directory ids below 100 are reserved (`org.apache.kafka.common.DirectoryId.reserved`). */
const RESERVED_DIRECTORIES: ReadonlySet<string> = new Set(Object.values(DirectoryId))

/** The level assumed for a broker that does not list `metadata.version`. */
const FIRST_METADATA_VERSION = 7

type Feature = BrokerRegistrationRequest['features'][number]

function invalid(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REGISTRATION, message)
}

/**
 * Registers a broker (Kafka's `ClusterControlManager.registerBroker`). It starts fenced, and its
 * epoch is the offset of the decision's first record.
 */
export function registerBroker(
  context: DecisionContext,
  request: BrokerRegistrationRequest,
): Decision<BrokerRegistrationResponse> {
  try {
    return decide(context, request)
  } catch (error) {
    const { errorCode } = toApiError(error)
    return { records: [], response: { errorCode, brokerEpoch: -1 } }
  }
}

function decide(
  context: DecisionContext,
  request: BrokerRegistrationRequest,
): Decision<BrokerRegistrationResponse> {
  const { image, nextOffset } = context
  validateRegistration(context, request)
  const features = verifiedFeatures(image.features, request.features)
  const known = image.brokers.get(request.brokerId)
  const amended = known?.incarnationId === request.incarnationId ? known : undefined
  const isClean = known?.epoch === request.previousBrokerEpoch
  const cleanUp = amended ? [] : handleBrokerShutdown(context, request.brokerId, isClean)
  const brokerEpoch = amended?.epoch ?? nextOffset
  const { registerBroker: version } = recordVersions(image.features)
  const registration: NewRecord = {
    type: 'RegisterBrokerRecord',
    version,
    data: {
      brokerId: request.brokerId,
      incarnationId: request.incarnationId,
      brokerEpoch,
      endPoints: request.listeners,
      features,
      rack: request.rack,
      fenced: amended?.fenced ?? true,
      inControlledShutdown: amended?.inControlledShutdown ?? false,
      logDirs: version >= 3 ? request.logDirs : [],
    },
  }
  return {
    records: [...cleanUp, registration],
    divisible: true,
    response: { errorCode: ErrorCode.NONE, brokerEpoch },
  }
}

function validateRegistration(context: DecisionContext, request: BrokerRegistrationRequest): void {
  const { image, liveness, monotonicMs } = context
  if (request.clusterId !== image.clusterId) {
    throw new KafkaError(
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      `Expected cluster ID ${image.clusterId}, but got cluster ID ${request.clusterId}`,
    )
  }
  const known = image.brokers.get(request.brokerId)
  if (
    known !== undefined &&
    known.incarnationId !== request.incarnationId &&
    !known.inControlledShutdown &&
    liveness.hasSession(known.id, monotonicMs)
  ) {
    throw new KafkaError(
      ErrorCode.DUPLICATE_BROKER_REGISTRATION,
      'Another broker is registered with that broker id.',
    )
  }
  if (request.isMigratingZkBroker) {
    throw new KafkaError(
      ErrorCode.BROKER_ID_NOT_REGISTERED,
      'Controller does not support registering ZK brokers.',
    )
  }
  if (recordVersions(image.features).registerBroker >= 3) validateDirectories(context, request)
}

function validateDirectories(
  { image }: DecisionContext,
  { brokerId, logDirs }: BrokerRegistrationRequest,
): void {
  if (logDirs.length === 0) throw invalid('No directories specified in request')
  if (logDirs.some((id) => RESERVED_DIRECTORIES.has(id))) {
    throw invalid('Reserved directory ID in request')
  }
  if (new Set(logDirs).size !== logDirs.length) throw invalid('Duplicate directory ID in request')
  for (const other of image.brokers.values()) {
    const shared = logDirs.find((id) => other.id !== brokerId && other.directories.includes(id))
    if (shared === undefined) continue
    throw invalid(`Broker ${other.id} is already registered with directory ${shared}`)
  }
}

/** Checks that the broker supports every finalized feature level. */
function verifiedFeatures(
  finalized: ReadonlyMap<string, number>,
  requested: readonly Feature[],
): Feature[] {
  const features = [...requested]
  if (!features.some(({ name }) => name === METADATA_VERSION)) {
    features.push({
      name: METADATA_VERSION,
      minSupportedVersion: FIRST_METADATA_VERSION,
      maxSupportedVersion: FIRST_METADATA_VERSION,
    })
  }
  const unnamed = [...finalized.keys()]
    .filter((name) => !features.some((feature) => feature.name === name))
    .map((name) => ({ name, minSupportedVersion: 0, maxSupportedVersion: 0 }))
  for (const { name, minSupportedVersion, maxSupportedVersion } of [...features, ...unnamed]) {
    const level = finalized.get(name) ?? 0
    if (level >= minSupportedVersion && level <= maxSupportedVersion) continue
    throw new KafkaError(
      ErrorCode.UNSUPPORTED_VERSION,
      `Unable to register because the broker does not support finalized version ${level} of ${name}. ` +
        `The broker wants a version between ${minSupportedVersion} and ${maxSupportedVersion}, inclusive.`,
    )
  }
  return features
}

/**
 * Unregisters a broker and moves its leaderships to other brokers (Kafka's
 * `ReplicationControlManager.unregisterBroker`).
 *
 * @throws KafkaError BROKER_ID_NOT_REGISTERED
 */
export function unregisterBroker(
  context: DecisionContext,
  { brokerId }: UnregisterBrokerRequest,
): Decision<UnregisterBrokerResponse> {
  const broker = context.image.brokers.get(brokerId)
  if (!broker) {
    throw new KafkaError(
      ErrorCode.BROKER_ID_NOT_REGISTERED,
      `Broker ID ${brokerId} is not currently registered`,
    )
  }
  const unregistration: NewRecord = {
    type: 'UnregisterBrokerRecord',
    version: 0,
    data: { brokerId, brokerEpoch: broker.epoch },
  }
  const event = { leaving: brokerId }
  return {
    records: [
      ...leadershipChanges(context, event, hasInIsr(brokerId)),
      ...leadershipChanges(context, event, hasInElr(brokerId)),
      unregistration,
    ],
    divisible: true,
    response: { ...NO_ERROR, errorMessage: '' },
  }
}

/** Registers a controller (Kafka's `ClusterControlManager.registerController`). */
export function registerController(
  { image }: DecisionContext,
  request: ControllerRegistrationRequest,
): Decision<ControllerRegistrationResponse> {
  if (!recordVersions(image.features).registerController) {
    const errorCode = ErrorCode.UNSUPPORTED_VERSION
    const errorMessage = errorName(errorCode)
    return { records: [], response: { errorCode, errorMessage } }
  }
  return {
    records: [
      {
        type: 'RegisterControllerRecord',
        version: 0,
        data: {
          controllerId: request.controllerId,
          incarnationId: request.incarnationId,
          zkMigrationReady: false,
          endPoints: request.listeners,
          features: request.features,
        },
      },
    ],
    response: { errorCode: ErrorCode.NONE, errorMessage: null },
  }
}

/**
 * Unregisters a controller (Kafka's `ClusterControlManager.unregisterController`).
 *
 * @throws KafkaError INVALID_REQUEST, UNSUPPORTED_VERSION, CONTROLLER_ID_NOT_REGISTERED
 */
export function unregisterController(
  { image, config }: DecisionContext,
  { controllerId }: UnregisterControllerRequest,
): Decision<UnregisterControllerResponse> {
  if (controllerId === config.nodeId) {
    const message = 'Controller cannot unregister itself while it is active.'
    throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
  }
  if (!recordVersions(image.features).unregisterController) {
    const message = 'The current MetadataVersion is too old to support controller unregistration.'
    throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, message)
  }
  if (!image.controllers.has(controllerId)) {
    const message = `Controller ID ${controllerId} is not currently registered.`
    throw new KafkaError(ErrorCode.CONTROLLER_ID_NOT_REGISTERED, message)
  }
  return {
    records: [{ type: 'UnregisterControllerRecord', version: 0, data: { controllerId } }],
    response: { errorCode: ErrorCode.NONE, errorMessage: '' },
  }
}
