import { invalidKey } from '../../../util/key-path.ts'
import { checkRowOptions, ROW_OPTIONS, type RowOptions } from '../../record-io/read/row-options.ts'
import {
  checkRecord,
  objectAt,
  type RecordSeed,
  requireInteger,
} from '../../record-io/values/record-seed.ts'
import { checkGenerate, GENERATE_ROW_OPTIONS, type GenerateSeed } from './generate-seed.ts'
import { checkSubject, type SubjectSeed } from './schema-seed.ts'
import { checkSeedSchema, type SeedSchema } from './seed-bindings.ts'
import { checkTemplate, type TemplateSeed } from './template-seed.ts'

const SEEDED_TRANSACTIONS = ['committed', 'aborted', 'open'] as const
/** The state of the transaction in which a seeded record is written. */
export type SeededTransaction = (typeof SEEDED_TRANSACTIONS)[number]

/** A record of a seeded topic. */
export interface TopicRecordSeed extends RecordSeed {
  /** Consecutive records with the same state share a transaction. Open ones must come last. */
  readonly transaction?: SeededTransaction
}

/** A topic's configuration and records. */
export interface TopicSeed extends RowOptions, TemplateSeed {
  /** Number of partitions (default: the broker's `num.partitions`, or more if the records need more). */
  readonly partitions?: number
  readonly configs?: Readonly<Record<string, string | number | boolean>>
  readonly records?: readonly TopicRecordSeed[]
  /** A data file to load instead of `records`, relative to the seed file or else the working directory. */
  readonly file?: string
  /** Generates the records, instead of `records` or `file`. */
  readonly generate?: GenerateSeed
  /** The schema of the keys, for the seed and for all later reads and writes (default: the subject `TOPIC-key`, if it exists). Null selects none for this seed's records, and for `topic.produce()`. */
  readonly keySchema?: SeedSchema | null | undefined
  /** The schema of the values, for the seed and for all later reads and writes (default: the subject `TOPIC-value`, if it exists). Null selects none for this seed's records, and for `topic.produce()`. */
  readonly valueSchema?: SeedSchema | null | undefined
}

/** A consumer group's committed offsets. */
export interface GroupSeed {
  /** Committed offsets by topic, then by partition. A single number applies to all partitions. */
  readonly offsets: Readonly<Record<string, number | Readonly<Record<number, number>>>>
}

/** A share group's configuration and start offsets. */
export interface ShareGroupSeed {
  /** Kafka group configs, such as `{ 'share.auto.offset.reset': 'earliest' }`. */
  readonly configs?: Readonly<Record<string, string | number | boolean>>
  /** Start offsets, in the form of {@link GroupSeed.offsets}. */
  readonly offsets?: GroupSeed['offsets']
}

/** The data that a broker starts with, and that `reset()` restores. */
export interface Seed {
  /**
   * Topics by name. Existing topics get the configs and records too. At startup, records are added only to
   * topics that have never had any.
   */
  readonly topics?: Readonly<Record<string, TopicSeed | null>>
  /** Consumer groups by group id. */
  readonly groups?: Readonly<Record<string, GroupSeed>>
  /** Share groups by group id. */
  readonly shareGroups?: Readonly<Record<string, ShareGroupSeed>>
  /** Schema registry subjects by name. At startup, an edited schema becomes a new version. */
  readonly schemas?: Readonly<Record<string, SubjectSeed>>
}

const TOPIC_FIELDS = [
  'partitions',
  'configs',
  'records',
  'keySchema',
  'valueSchema',
  'file',
  'generate',
  'template',
  'recordTemplate',
  ...ROW_OPTIONS,
]

/**
 * Validates a seed from a file or a request.
 * @throws TypeError that names the invalid field
 */
export function checkSeed(value: unknown): Seed {
  const seed = objectAt('the seed', value, ['topics', 'groups', 'shareGroups', 'schemas'])
  for (const [name, topic] of Object.entries(objectAt('topics', seed.topics ?? {}))) {
    if (topic !== null) checkTopic(`topics.${name}`, withOwnSubject(topic, name, seed.schemas))
  }
  for (const [groupId, group] of Object.entries(objectAt('groups', seed.groups ?? {}))) {
    checkGroup(`groups.${groupId}`, group)
  }
  for (const [groupId, group] of Object.entries(objectAt('shareGroups', seed.shareGroups ?? {}))) {
    checkShareGroup(`shareGroups.${groupId}`, group)
  }
  for (const [subject, versions] of Object.entries(objectAt('schemas', seed.schemas ?? {}))) {
    checkSubject(`schemas.${subject}`, versions)
  }
  // In YAML, a section without entries is null.
  return Object.fromEntries(Object.entries(seed).filter(([, section]) => section !== null))
}

/** @throws TypeError */
export function checkTopic(at: string, value: unknown, fields = TOPIC_FIELDS): void {
  const { partitions, replicas, configs, records, generate, ...rest } = objectAt(at, value, fields)
  const { template, recordTemplate, ...texts } = rest
  if (texts.nullMarker === null) throw invalidKey(`${at}.nullMarker`, 'must be in quotes')
  for (const [name, text] of Object.entries(texts)) checkText(at, name, text)
  checkRowOptions(texts, (name) => `${at}.${name}`)
  if (generate !== undefined) checkGenerate(at, generate, { records, ...texts })
  const allowed = generate === undefined ? [] : GENERATE_ROW_OPTIONS
  const rowOption = ROW_OPTIONS.find((name) => texts[name] !== undefined && !allowed.includes(name))
  if (rowOption && texts.file === undefined)
    throw invalidKey(`${at}.${rowOption}`, 'requires a file')
  const templateField = checkTemplate(at, rest)
  if (templateField && texts.file === undefined) {
    throw invalidKey(`${at}.${templateField}`, 'requires a file, or belongs in generate')
  }
  if (templateField && texts.rows === 'records') {
    throw invalidKey(`${at}.${templateField}`, 'applies only to events, not to records')
  }
  if (texts.file !== undefined && records !== undefined) {
    throw invalidKey(`${at}.file`, 'cannot be used with records')
  }
  if (partitions !== undefined) requireInteger(`${at}.partitions`, partitions, 1)
  if (replicas !== undefined) requireInteger(`${at}.replicas`, replicas, 1)
  checkConfigs(`${at}.configs`, configs ?? {})
  if (records !== undefined) checkRecords(at, records)
}

/** @param at the path of the topic @throws TypeError */
function checkRecords(at: string, records: unknown): void {
  if (!Array.isArray(records)) throw invalidKey(`${at}.records`, 'must be a list')
  for (const [i, record] of records.entries()) {
    checkRecord(`${at}.records[${i}]`, record, ['transaction'])
    const { transaction } = record
    if (transaction !== undefined && !SEEDED_TRANSACTIONS.includes(transaction)) {
      throw invalidKey(`${at}.records[${i}].transaction`, 'must be committed, aborted or open')
    }
    if (transaction !== 'open' && records[i - 1]?.transaction === 'open') {
      throw invalidKey(`${at}.records[${i}]`, 'follows an open transaction, which must come last')
    }
  }
}

/** @throws TypeError */
function checkConfigs(at: string, value: unknown): void {
  for (const [name, config] of Object.entries(objectAt(at, value))) {
    if (['string', 'number', 'boolean'].includes(typeof config)) continue
    throw invalidKey(`${at}.${name}`, 'must be a string, number or boolean')
  }
}

function checkGroup(at: string, value: unknown): void {
  const { offsets } = objectAt(at, value, ['offsets'])
  checkOffsets(`${at}.offsets`, offsets)
}

function checkShareGroup(at: string, value: unknown): void {
  const { configs, offsets } = objectAt(at, value, ['configs', 'offsets'])
  checkConfigs(`${at}.configs`, configs ?? {})
  checkOffsets(`${at}.offsets`, offsets ?? {})
}

/** @throws TypeError */
function checkOffsets(at: string, value: unknown): void {
  for (const [topic, given] of Object.entries(objectAt(at, value))) {
    if (typeof given === 'number') requireInteger(`${at}.${topic}`, given, 0)
    else {
      for (const [partition, offset] of Object.entries(objectAt(`${at}.${topic}`, given))) {
        requireInteger(`a partition of ${at}.${topic}`, Number(partition), 0)
        requireInteger(`${at}.${topic}.${partition}`, offset, 0)
      }
    }
  }
}

function checkText(at: string, name: string, text: unknown): void {
  if (name.endsWith('Schema')) checkSeedSchema(`${at}.${name}`, text)
  else if (
    text !== undefined &&
    typeof text !== 'string' &&
    !['columns', 'startLine'].includes(name)
  )
    throw invalidKey(`${at}.${name}`, 'must be a string')
}

/** A generator needs a schema or a template, and the topic's own subject in the seed is such a schema. */
function withOwnSubject(topic: unknown, name: string, schemas: unknown): unknown {
  const valueSchema = `${name}-value`
  const isImplied =
    Object.hasOwn(Object(topic), 'generate') && Object.hasOwn(Object(schemas), valueSchema)
  return isImplied ? { valueSchema, ...(topic as object) } : topic
}
