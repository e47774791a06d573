import type { Logger } from '../../../env/logger.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { describeGroup, groupIds } from '../../admin/inspect/groups.ts'
import { transactionListing } from '../../admin/inspect/transactions.ts'
import { isHttpSelector, selectsRegistryPath } from '../../diagnostics/http-selector.ts'
import type { JournalFilter } from '../../diagnostics/journal-entry.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { nearestOf } from './summaries.ts'

/** The valid option names, each with its valid values or `true` for any value. */
export type OptionRules = Readonly<Record<string, true | readonly string[]>>

export const WAIT_OPTIONS: OptionRules = { timeoutMs: true, signal: true }
export const RECORD_QUERY: OptionRules = {
  partition: true,
  from: true,
  fromTime: true,
  untilTime: true,
  max: true,
  isolation: ['read_committed', 'read_uncommitted'],
  decode: true,
}
export const SHARE_RECORD_QUERY: OptionRules = {
  topic: true,
  partition: true,
  state: ['available', 'acquired', 'acknowledged', 'archived'],
  deliveryCount: true,
  max: true,
  decode: true,
}
const JOURNAL_FILTER: OptionRules = {
  api: true,
  clientId: true,
  connection: true,
  broker: true,
  error: true,
  after: true,
}

/** The number of the test that a warning is about. Another test gets the same warning again. */
export interface WarningScope {
  readonly test: number
}

/** Rejects calls whose result could make a test pass for the wrong reason, such as counting the records of a misspelt topic. */
export class UsageChecks {
  /** The journal's last number at the start of the innermost test scope; undefined outside of a scope. */
  testStart: number | undefined
  #lastWarning = ''
  private readonly running: () => LocalBrokers
  private readonly logger: Logger

  constructor(running: () => LocalBrokers, logger: Logger) {
    this.running = running
    this.logger = logger
  }

  warn(message: string, scope?: WarningScope): void {
    this.#log({ usage: true, ...scope }, message)
  }

  /** Logs a warning that a correct test can also cause, and that must not fail it. */
  advise(message: string, scope?: WarningScope): void {
    this.#log({ usage: 'advice', ...scope }, message)
  }

  #log(fields: { readonly usage: true | 'advice'; readonly test?: number }, message: string): void {
    // A polling loop repeats the same call.
    const key = `${fields.test} ${message}`
    if (key !== this.#lastWarning) this.logger.warn(fields, message)
    this.#lastWarning = key
  }

  options(method: string, options: object | undefined, rules: OptionRules): void {
    if (options !== undefined && typeof options !== 'object') {
      throw new TypeError(`${method}: the options must be an object, got ${options}`)
    }
    for (const [name, value] of Object.entries(options ?? {})) {
      const rule = Object.hasOwn(rules, name) ? rules[name] : undefined
      if (value === undefined || rule === true || rule?.includes(value)) continue
      const problem =
        rule === undefined
          ? `unknown option ${name}. Valid options: ${Object.keys(rules).join(', ')}`
          : `${name} must be one of ${rule.join(', ')}, got ${value}`
      throw new TypeError(`${method}: ${problem}`)
    }
  }

  journalFilter(filter: JournalFilter): void {
    this.options('journal.entries', filter, JOURNAL_FILTER)
    const { api, error } = filter
    if (api !== undefined && !Object.hasOwn(ApiKey, api) && !isHttpSelector(api)) {
      throw new TypeError(
        `api must be one of Kafka's API names, got ${api}${nearestOf(api, Object.keys(ApiKey))}`,
      )
    }
    this.registryPath(api)
    if (error !== undefined && !Object.hasOwn(ErrorCode, error) && !/^\d+$/.test(error)) {
      throw new TypeError(`Unknown error ${error}${nearestOf(error, Object.keys(ErrorCode))}`)
    }
  }

  /** Only warns, because the journal also lists requests for unknown paths. */
  registryPath(api: string | undefined): void {
    if (api !== undefined && isHttpSelector(api) && !selectsRegistryPath(api)) {
      this.warn(`${api} matches no path of the schema registry`)
    }
  }

  /** Checks that a topic and its partition exist, if they are specified. */
  topic(name: string | undefined, partition?: number): void {
    if (name === undefined) return
    const { topicsByName } = this.running().services.metadata
    const topic = topicsByName.get(name)
    if (topic !== undefined && (partition === undefined || topic.partitions.has(partition))) return
    const message =
      topic === undefined
        ? `Topic ${name} does not exist${nearestOf(name, topicsByName.keys())}. If no client creates it in this test, add it to the seed`
        : `Partition ${name}-${partition} does not exist`
    throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message)
  }

  async group(groupId: string): Promise<void> {
    if ((await describeGroup(this.running(), groupId)).state !== 'Dead') return
    const nearest = nearestOf(groupId, await groupIds(this.running()))
    throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} does not exist${nearest}`)
  }

  async transactionalId(id: string): Promise<void> {
    const { items, gaps } = await transactionListing(this.running())
    const known = items.map(({ transactionalId }) => transactionalId)
    if (gaps.length > 0 || known.includes(id)) return
    const message = `Transactional id ${id} does not exist${nearestOf(id, known)}`
    throw new KafkaError(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, message)
  }
}
