// Finds the mistakes that the schema cannot express, and that a broker would report only after it has
// formatted its directory.

import {
  authorizerConfigs,
  brokerConfigs,
  samsaConfigs,
} from '../../../metadata/config/broker-configs.ts'
import type { ConfigTable } from '../../../metadata/config/config-def.ts'
import { nearestName } from '../../../metadata/config/nearest-name.ts'
import { parseKey } from '../../../metadata/config/parse.ts'
import { oldRelease } from '../../../metadata/config/release-configs.ts'
import { schemaValidationConfigs } from '../../../metadata/config/schema-validation.ts'
import { topicConfigs } from '../../../metadata/config/topic-configs.ts'
import { requireTopicName } from '../../../metadata/topic-name.ts'
import { errorAt, invalidKey, problemError } from '../../../util/key-path.ts'
import { configTexts } from '../../admin/config-texts.ts'
import type { SchemaSource } from '../../schema-registry/format.ts'
import type { SchemaContent } from '../../schema-registry/model.ts'
import { sourceOf } from '../../schema-registry/references.ts'
import { releaseSettings } from '../faults/release-versions.ts'
import { bindingsOf } from '../options/acl-rule.ts'
import { findConflict } from '../options/conflicts.ts'
import { checkControlToken } from '../options/control-token.ts'
import { checkSecurity } from '../options/security-options.ts'
import { refuseMisspeltSetting } from '../options/setting-names.ts'
import { LATEST_VERSION, type SubjectSeeds, schemaContent } from '../seed/schema-seed.ts'
import type { Seed } from '../seed/seed.ts'
import { SCHEMA_FIELDS, subjectOf } from '../seed/seed-bindings.ts'
import type { ProjectOptions } from './project.ts'

const DIRECTORY_SETTING = /^(metadata\.)?log\.dirs?$/

/** @throws TypeError */
export function checkProjectOptions({ dockerPort, ...options }: ProjectOptions): void {
  if (dockerPort !== undefined && options.brokers !== undefined) {
    throw invalidKey('dockerPort', 'cannot be used with brokers')
  }
  const { asVersion, users, acls = [], config = {} } = options
  checkAt('asVersion', () => releaseSettings(asVersion))
  if (users !== undefined) checkUsers(users)
  for (const [i, rule] of acls.entries()) checkAt(`acls[${i}]`, () => bindingsOf(rule))
  checkSecurity(options)
  if (options.controlToken !== undefined) checkControlToken(options.controlToken, 'controlToken')
  const conflict = findConflict(options)
  if (conflict !== undefined) throw problemError(conflict)
  const kafkaConfigs = oldRelease(asVersion)?.brokerConfigs ?? brokerConfigs
  const table = { ...kafkaConfigs, ...authorizerConfigs, ...samsaConfigs }
  for (const [name, value] of Object.entries(config)) {
    checkAt(`config.${name}`, () => checkSetting(table, name, value))
    checkAt(`config.${name}`, () => refuseMisspeltSetting(name, asVersion))
  }
}

function checkUsers(users: Readonly<Record<string, string>>): void {
  if (Object.keys(users).length === 0) throw invalidKey('users', 'must have at least one user')
  for (const [name, password] of Object.entries(users)) {
    if (/^[^:]+$/.test(name) && password !== '') continue
    throw invalidKey(`users.${name}`, 'must have a name without a colon, and a password')
  }
}

function checkSetting(table: ConfigTable, name: string, value: string): void {
  if (DIRECTORY_SETTING.test(name)) throw new TypeError('use the top-level key directory instead')
  // A config provider resolves a variable later.
  if (Object.hasOwn(table, name) && !value.includes('${')) parseKey(name, table[name]!, value)
}

/**
 * @param earlier the project's seeds that are loaded before this one
 * @throws TypeError
 */
export async function checkProjectSeed(
  seed: Seed,
  { asVersion }: ProjectOptions,
  earlier: readonly Seed[],
): Promise<void> {
  const table = {
    ...(oldRelease(asVersion)?.topicConfigs ?? topicConfigs),
    ...schemaValidationConfigs,
  }
  const subjects = new Set([...earlier, seed].flatMap(({ schemas = {} }) => Object.keys(schemas)))
  for (const [topic, each] of Object.entries(seed.topics ?? {})) {
    checkAt(`topics.${topic}`, () => requireTopicName(topic))
    for (const key of SCHEMA_FIELDS) {
      checkAt(`topics.${topic}.${key}`, () => checkSubjectName(subjectOf(each?.[key]), subjects))
    }
    for (const [name, value] of configTexts(each?.configs ?? {})) {
      checkAt(`topics.${topic}.configs.${name}`, () => checkTopicConfig(table, name, value))
    }
  }
  if (seed.schemas !== undefined) await checkSchemas(seed.schemas)
}

/** Rejects a misspelled subject. An export or a client may register any other. */
function checkSubjectName(name: string | undefined, subjects: ReadonlySet<string>): void {
  if (name === undefined || subjects.has(name)) return
  const meant = nearestName(name, subjects)
  if (meant === undefined) return
  throw new TypeError(
    `unknown subject; did you mean ${meant}? Otherwise, add "${name}: {}" to schemas`,
  )
}

function checkTopicConfig(table: ConfigTable, name: string, value: string): void {
  if (!Object.hasOwn(table, name)) {
    const meant = nearestName(name, Object.keys(table))
    throw new TypeError(`unknown topic config${meant ? `; did you mean ${meant}?` : ''}`)
  }
  parseKey(name, table[name]!, value)
}

/** Parses each schema, unless it refers to a version that only the registry can identify. */
async function checkSchemas(subjects: SubjectSeeds): Promise<void> {
  const { formatJob } = await import('../../schema-registry/thread-jobs.ts')
  const latest = new Map<string, SchemaContent>()
  for (const [subject, { versions = [] }] of Object.entries(subjects)) {
    for (const [i, content] of versions.map(schemaContent).entries()) {
      const source = seededSource(subject, content, latest)
      latest.set(subject, content)
      if (source === undefined) continue
      const work = { kind: 'print', source } as const
      const { invalid } = await formatJob.run({ type: content.schemaType, work })
      if (invalid === undefined) continue
      throw errorAt(`schemas.${subject}.versions[${i}]`, `invalid schema: ${invalid}`)
    }
  }
}

function seededSource(
  referrer: string,
  content: SchemaContent,
  latest: ReadonlyMap<string, SchemaContent>,
): SchemaSource | undefined {
  let isComplete = true
  const source = sourceOf(referrer, content, ({ subject, version }) => {
    const target = version === LATEST_VERSION ? latest.get(subject) : undefined
    isComplete &&= target !== undefined
    return target ?? { schema: '', references: [] }
  })
  return isComplete ? source : undefined
}

function checkAt(key: string, check: () => unknown): void {
  try {
    check()
  } catch (error) {
    throw errorAt(key, (error as Error).message, { cause: error })
  }
}
