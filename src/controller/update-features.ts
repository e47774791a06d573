import { ConfigResourceType } from '../metadata/config/resource.ts'
import { KRAFT_VERSION, METADATA_VERSION, supportedFeatures } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { NewRecord } from '../metadata/record.ts'
import { recordVersions } from '../metadata/record-versions.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../protocol/java/hash.ts'
import type {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../protocol/schema/update-features.ts'
import { toApiError } from './api-error.ts'
import type { Decision, DecisionContext } from './decision.ts'

/** `FeatureUpdate.UpgradeType`. */
const UpgradeType = { UPGRADE: 1, SAFE_DOWNGRADE: 2, UNSAFE_DOWNGRADE: 3 } as const

const ELR_VERSION = 'eligible.leader.replicas.version'
/** The first `metadata.version` that supports eligible leader replicas. */
const METADATA_VERSION_WITH_ELR = 23

/** The `metadata.version` levels that added records or fields, which a downgrade would lose. */
const LEVELS_WITH_NEW_METADATA = [8, 11, 13, 14, 15, 17, 23, 30, 32, 33]

type Update = UpdateFeaturesRequest['featureUpdates'][number]

/** Finalizes feature levels atomically (KIP-584, Kafka's `FeatureControlManager`). */
export function updateFeatures(
  context: DecisionContext,
  { featureUpdates, validateOnly }: UpdateFeaturesRequest,
): Decision<UpdateFeaturesResponse> {
  const { quorum } = context
  // The last update of a duplicated feature wins, and the first error fails the whole request.
  const byName = new Map(featureUpdates.map((update) => [update.feature, update]))
  const names = inHashOrder(byName.keys(), javaHashCode, bucketsOfGrownMap(byName.size))
  const proposed = new Map(context.image.features)
  for (const { feature, maxVersionLevel } of byName.values()) proposed.set(feature, maxVersionLevel)
  try {
    const changes = names.flatMap((name) => recordsFor(context, byName.get(name)!, proposed))
    const enablesElr = (byName.get(ELR_VERSION)?.maxVersionLevel ?? 0) > 0
    const records = enablesElr ? [...minIsrForElr(context), ...changes] : changes
    const response = { errorCode: ErrorCode.NONE, errorMessage: null, results: [] }
    if (validateOnly) return { records: [], response }
    const upgradesQuorum = (byName.get(KRAFT_VERSION)?.maxVersionLevel ?? 0) > quorum.kraftVersion
    return { records, response, upgradesQuorum }
  } catch (error) {
    const { errorCode, errorMessage: reason } = toApiError(error)
    const errorMessage = `The update failed for all features since the following feature had an error: ${reason}`
    return { records: [], response: { errorCode, errorMessage, results: [] } }
  }
}

const invalidUpdate = (message: string): KafkaError =>
  new KafkaError(ErrorCode.INVALID_UPDATE_VERSION, message)

function recordsFor(
  context: DecisionContext,
  { feature: name, maxVersionLevel: featureLevel, upgradeType }: Update,
  proposed: ReadonlyMap<string, number>,
): NewRecord[] {
  const invalid = (reason: string): KafkaError =>
    invalidUpdate(`Invalid update version ${featureLevel} for feature ${name}. ${reason}`)
  if (upgradeType < UpgradeType.UPGRADE || upgradeType > UpgradeType.UNSAFE_DOWNGRADE) {
    throw invalid('The controller does not support the given upgrade type.')
  }
  const isUpgrade = upgradeType === UpgradeType.UPGRADE
  const current =
    name === KRAFT_VERSION ? context.quorum.kraftVersion : (context.image.features.get(name) ?? 0)
  if (featureLevel < 0) throw invalid('A feature version cannot be less than 0.')
  const unsupported = reasonUnsupported(context, name, featureLevel)
  if (unsupported) throw invalid(unsupported)
  if (featureLevel < current && isUpgrade) {
    throw invalid(
      "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.",
    )
  }
  if (featureLevel > current && !isUpgrade) throw invalid("Can't downgrade to a newer version.")
  if (!supportedFeatures.has(name)) throw invalid(`Feature ${name} not found.`)
  if (name === KRAFT_VERSION) {
    if (featureLevel < current) throw invalid("Can't downgrade the version of this feature.")
    if (featureLevel > current) context.quorum.requireUpgradable()
    // Once this record is committed, so are the quorum's own control records before it.
    return isUpgrade ? [{ type: 'NoOpRecord', version: 0, data: {} }] : []
  }
  if (name === METADATA_VERSION) requireLossless(current, featureLevel, upgradeType)
  if (name === ELR_VERSION && featureLevel > 0) {
    if ((proposed.get(METADATA_VERSION) ?? 0) < METADATA_VERSION_WITH_ELR) {
      throw invalid(
        `${name} could not be set to ${featureLevel} because it depends on ${METADATA_VERSION} level ${METADATA_VERSION_WITH_ELR}`,
      )
    }
  }
  return [{ type: 'FeatureLevelRecord', version: 0, data: { name, featureLevel } }]
}

/** Rejects a `metadata.version` downgrade that could lose metadata. */
function requireLossless(current: number, next: number, upgradeType: number): void {
  if (!LEVELS_WITH_NEW_METADATA.some((level) => level > next && level <= current)) return
  throw invalidUpdate(
    `Unsupported metadata.version downgrade from ${current} to ${next}. ${
      upgradeType === UpgradeType.UNSAFE_DOWNGRADE
        ? 'Unsafe metadata downgrade is not supported in this version.'
        : 'Refusing to perform the requested downgrade because it might delete metadata information.'
    }`,
  )
}

/** Returns an error message if some node does not support the level. */
function reasonUnsupported(
  { image, config }: DecisionContext,
  name: string,
  level: number,
): string | undefined {
  const controllersRegister = recordVersions(image.features).registerController
  const controllers = controllersRegister ? [...image.controllers.values()] : []
  const nodes = [
    { label: `Local controller ${config.nodeId}`, ranges: supportedFeatures },
    ...[...image.brokers.values()].map(({ id, supportedFeatures: ranges }) => ({
      label: `Broker ${id}`,
      ranges,
    })),
    ...controllers
      .filter(({ id }) => id !== config.nodeId)
      .map(({ id, supportedFeatures: ranges }) => ({ label: `Controller ${id}`, ranges })),
  ]
  for (const { label, ranges } of nodes) {
    const { min, max } = ranges.get(name) ?? { min: 0, max: 0 }
    if (level >= min && level <= max) continue
    if (max === 0) return `${label} does not support this feature.`
    return `${label} only supports versions ${min === max ? min : `${min}-${max}`}`
  }
  const voters = controllersRegister ? config.quorumVoters : []
  const unregistered = voters.find(({ id }) => id !== config.nodeId && !image.controllers.has(id))
  if (unregistered === undefined) return undefined
  return `controller ${unregistered.id} has not registered, and may not support this feature`
}

/** Sets a cluster-wide `min.insync.replicas` and removes per-broker values, as ELR requires. */
function minIsrForElr({ image, config }: DecisionContext): NewRecord[] {
  const name = 'min.insync.replicas'
  const set = (resourceName: string, value: string | null): NewRecord => ({
    type: 'ConfigRecord',
    version: 0,
    data: { resourceType: ConfigResourceType.BROKER, resourceName, name, value },
  })
  const removals = brokersThatSet(image, name).map((broker) => set(broker, null))
  if (image.configs(ConfigResourceType.BROKER, '').has(name)) return removals
  return [set('', config.text(name) ?? '1'), ...removals]
}

function brokersThatSet(image: MetadataImage, name: string): string[] {
  return image
    .configuredResources(ConfigResourceType.BROKER)
    .filter((broker) => broker !== '' && image.configs(ConfigResourceType.BROKER, broker).has(name))
}
