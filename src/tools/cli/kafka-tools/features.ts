import type { RequestClient } from '../../../client/node-client.ts'
import { METADATA_VERSION, supportedFeatures } from '../../../metadata/features.ts'
import { defaultLevels, versionOfLevel } from '../../../metadata/metadata-versions.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { ApiVersionsRequest, ApiVersionsResponse } from '../../../protocol/schema/api-versions.ts'
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../../../protocol/schema/update-features.ts'
import { parseFeatureLevel, parseReleaseVersion } from '../storage/initial-levels.ts'
import { dependencyLines, versionMapping } from './feature-levels.ts'
import { ToolError, type ToolOptions } from './options.ts'
import type { Argument } from './syntax.ts'
import { connectionOptions } from './syntax.ts'
import type { Tool, ToolCall } from './tool.ts'

const API_VERSIONS_VERSION = 4
const UPDATE_FEATURES_VERSION = 2
/** Kafka's `FeatureUpdate.UpgradeType`. */
const UpgradeType = { UPGRADE: 1, SAFE_DOWNGRADE: 2, UNSAFE_DOWNGRADE: 3 } as const
/** Spaces between the columns of `describe`. */
const GAP = 10

const RELEASE: Argument = { names: ['--release-version'], help: 'Kafka release, such as 4.1' }
const FEATURE: Argument = {
  names: ['--feature'],
  help: 'Feature and level, such as group.version=1',
}
const METADATA: Argument = {
  names: ['--metadata'],
  help: 'Like --release-version, but changes only metadata.version',
}
const DRY_RUN: Argument = {
  names: ['--dry-run'],
  isFlag: true,
  help: 'Validate the change without applying it',
}
const UNSAFE: Argument = {
  names: ['--unsafe'],
  isFlag: true,
  help: 'Proceed even if metadata is lost',
}

const formatError = (message: string): string =>
  `Command line error: ${message}. Type --help for help.`

type Change = 'upgrade' | 'downgrade' | 'disable'

/** `kafka-features.sh` */
export const featuresTool: Tool = {
  options: {
    common: connectionOptions(false),
    commands: {
      describe: {
        help: 'List features and their finalized levels',
        options: [{ names: ['--node-id'], help: 'Node to query' }],
      },
      upgrade: { help: 'Upgrade feature levels', options: [METADATA, RELEASE, FEATURE, DRY_RUN] },
      downgrade: {
        help: 'Downgrade feature levels',
        options: [METADATA, RELEASE, FEATURE, UNSAFE, DRY_RUN],
      },
      disable: {
        help: 'Disable features',
        options: [{ names: ['--feature'], help: 'Feature name' }, UNSAFE, DRY_RUN],
      },
      'version-mapping': {
        help: 'Show the feature levels of a release',
        options: [RELEASE],
      },
      'feature-dependencies': {
        help: 'Show the dependencies of a feature level',
        options: [{ ...FEATURE, isRequired: true }],
      },
    },
    formatError,
  },
  async run(call) {
    const { options, print } = call
    const [command] = options.args
    const isLocal = command === 'version-mapping' || command === 'feature-dependencies'
    if (!isLocal && !options.has('bootstrap-server') && !options.has('bootstrap-controller')) {
      throw new ToolError(
        formatError('You must specify either --bootstrap-controller or --bootstrap-server.'),
      )
    }
    if (command === 'version-mapping') {
      for (const line of versionMapping(options.value('release-version'))) print(line)
    } else if (command === 'feature-dependencies') {
      for (const text of options.values('feature')) {
        for (const line of dependencies(text)) print(line)
      }
    } else if (command === 'describe') await describe(call)
    else await change(call, command as Change)
  },
}

function dependencies(text: string): readonly string[] {
  const [name, level] = parseFeatureLevel(text)
  const range = supportedFeatures.get(name)
  if (range === undefined) throw new ToolError(`Unknown feature: ${name}`)
  if (name === METADATA_VERSION || (level >= range.min && level <= range.max)) {
    return dependencyLines(name, level)
  }
  throw new ToolError(`No feature:${name} with feature level ${level}`)
}

async function describe(call: ToolCall): Promise<void> {
  const nodeId = call.options.integer('node-id')
  const client =
    nodeId === undefined ? await call.client() : (await call.kafka()).brokers.broker(nodeId)
  const response = await client.send(
    ApiVersionsRequest,
    ApiVersionsResponse,
    API_VERSIONS_VERSION,
    {
      clientSoftwareName: 'samsa',
      clientSoftwareVersion: '1',
    },
  )
  const levels = new Map(
    response.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]),
  )
  const epoch = response.finalizedFeaturesEpoch
  const rows = response.supportedFeatures
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, minVersion, maxVersion }) => [
      `Feature: ${name}`,
      `SupportedMinVersion: ${levelText(name, minVersion)}`,
      `SupportedMaxVersion: ${levelText(name, maxVersion)}`,
      `FinalizedVersionLevel: ${levelText(name, levels.get(name) ?? 0)}`,
      `Epoch: ${epoch < 0 ? '-' : epoch}`,
    ])
  const widths = [0, 1, 2, 3].map((i) => Math.max(...rows.map((row) => row[i]!.length)) + GAP)
  for (const row of rows) {
    call.print(row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(''))
  }
}

function levelText(name: string, level: number): string {
  if (name !== METADATA_VERSION) return String(level)
  return versionOfLevel(level)?.name ?? `UNKNOWN ${level}`
}

async function change(call: ToolCall, verb: Change): Promise<void> {
  const { options, print } = call
  const client = await call.client()
  const levels = verb === 'disable' ? disabled(options) : requestedLevels(options, verb, print)
  if (levels.size === 0) throw new ToolError(`You must specify at least one feature to ${verb}`)
  const isDryRun = options.has('dry-run')
  const errors = await update(client, levels, upgradeTypeOf(options, verb), isDryRun)
  for (const name of [...levels.keys()].sort()) {
    const level = levels.get(name)
    const error = errors.get(name)
    if (error === undefined) {
      const done = verb === 'disable' ? 'disabled' : `${verb}d to ${level}`
      print(`${name} ${isDryRun ? 'can be' : 'was'} ${done}.`)
    } else {
      const what = verb === 'disable' ? `${verb} ${name}` : `${verb} ${name} to ${level}`
      print(`${isDryRun ? 'Can' : 'Could'} not ${what}. ${error}`)
    }
  }
  if (errors.size > 0) {
    throw new ToolError(`${errors.size} out of ${levels.size} operation(s) failed.`)
  }
}

const upgradeTypeOf = (options: ToolOptions, verb: Change): number => {
  if (verb === 'upgrade') return UpgradeType.UPGRADE
  return options.has('unsafe') ? UpgradeType.UNSAFE_DOWNGRADE : UpgradeType.SAFE_DOWNGRADE
}

/** Returns the requested level of each feature. */
function requestedLevels(
  options: ToolOptions,
  verb: Change,
  print: ToolCall['print'],
): ReadonlyMap<string, number> {
  const [release, metadata] = [options.value('release-version'), options.value('metadata')]
  const features = options.values('feature')
  if (release !== undefined) {
    if (metadata !== undefined || features.length > 0) {
      throw new ToolError('Can not specify `release-version` with other feature flags.')
    }
    const version = parseReleaseVersion(release)
    const others = [...defaultLevels(version)].filter(
      ([, level]) => verb !== 'upgrade' || level > 0,
    )
    return new Map([[METADATA_VERSION, version.level], ...others])
  }
  if (metadata !== undefined) {
    print(' `metadata` flag is deprecated and may be removed in a future release.')
  }
  return requireUnique([
    ...(metadata === undefined
      ? []
      : [[METADATA_VERSION, parseReleaseVersion(metadata).level] as const]),
    ...features.map(parseFeatureLevel),
  ])
}

const disabled = (options: ToolOptions): ReadonlyMap<string, number> =>
  requireUnique(options.values('feature').map((name) => [name, 0]))

function requireUnique(
  levels: readonly (readonly [string, number])[],
): ReadonlyMap<string, number> {
  const names = levels.map(([name]) => name)
  const duplicate = names.find((name, i) => names.indexOf(name) < i)
  if (duplicate !== undefined)
    throw new ToolError(`Feature ${duplicate} was specified more than once.`)
  return new Map(levels)
}

/** @returns the error message of each rejected feature */
async function update(
  client: RequestClient,
  levels: ReadonlyMap<string, number>,
  upgradeType: number,
  validateOnly: boolean,
): Promise<ReadonlyMap<string, string>> {
  const { errorCode, errorMessage, results } = await client.send(
    UpdateFeaturesRequest,
    UpdateFeaturesResponse,
    UPDATE_FEATURES_VERSION,
    {
      featureUpdates: [...levels].map(([feature, maxVersionLevel]) => ({
        feature,
        maxVersionLevel,
        upgradeType,
      })),
      validateOnly,
    },
  )
  const failed = results.filter((each) => each.errorCode !== ErrorCode.NONE)
  if (errorCode === ErrorCode.NONE)
    return new Map(failed.map((each) => [each.feature, errorText(each)]))
  const reason = errorText({ errorCode, errorMessage })
  return new Map([...levels.keys()].map((name) => [name, reason]))
}

const errorText = (response: { errorCode: number; errorMessage: string | null }): string =>
  response.errorMessage ?? new KafkaError(response.errorCode as ErrorCode).message
