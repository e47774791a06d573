import type { RequestContext } from '../../../network/handler.ts'
import type { Exchange } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import type { AnyMessage, Fields } from '../../../protocol/codec/index.ts'
import {
  type NameSelector,
  nameMatcher,
  type OnPatternTimeout,
} from '../../../protocol/name-matcher.ts'
import type { ProduceRequest } from '../../../protocol/schema/produce.ts'
import type { ShareFetchRequest } from '../../../protocol/schema/share-fetch.ts'
import { selectedApis } from './check-spec.ts'
import {
  type EntityKind,
  EntityReader,
  isEntryArray,
  type Struct,
  type TopicNames,
} from './entities.ts'
import type { FaultSelectors, FaultSpec } from './fault-spec.ts'
import { type RecordMatcher, recordMatcher } from './record-matcher.ts'
import { type EntitySelection, MessageSplitter, type Split } from './split.ts'

/** The part of a request that a fault applies to. */
export type Match =
  /** The whole request. */
  | { readonly kind: 'whole' }
  /** Only these entries. */
  | { readonly kind: 'entries'; readonly split: Split<Struct> }
  /** The request asks for all topics, so the matching entries are known only from the response. */
  | { readonly kind: 'all' }

/** APIs whose responses contain records. */
export const FETCHES: ReadonlySet<number> = new Set([ApiKey.Fetch, ApiKey.ShareFetch])

/** Innermost first. */
const LEVELS = ['partition', 'topic', 'transactionalId', 'group'] as const

/** The parts of an exchange that identify its API and its sender. */
export interface RequestHead extends Pick<Exchange, 'nodeId' | 'request'> {
  readonly context: Pick<RequestContext, 'apiKey' | 'peer' | 'clientId' | 'connectionId'>
}

export interface BrokerKnowledge {
  readonly topicNames: TopicNames
  /** Returns the groups that a Fetch request may belong to. The request itself names none. */
  readonly fetchingGroups: (context: RequestHead['context']) => readonly string[]
  /** Reports that a client id belongs to both a selected group and another group. */
  readonly onSharedClientId: (clientId: string, groups: readonly string[]) => void
  readonly onPatternTimeout: OnPatternTimeout
}

/** Matches requests against one fault's selectors. */
export class RequestMatcher {
  readonly #apis: ReadonlySet<number> | undefined
  readonly #isClient: ((name: string) => boolean) | undefined
  readonly #connection: string | undefined
  readonly #broker: number | undefined
  /** Undefined if the fault has no entry selectors. */
  readonly selection: EntitySelection | undefined
  /** Undefined if the fault has no record selectors. */
  readonly records: RecordMatcher | undefined
  readonly #isOnFetchedRecords: boolean
  /** The selection for each Produce request, whose records may be gone when its response is split. */
  readonly #produced = new WeakMap<RequestContext, EntitySelection>()
  #hasReportedClientId = false
  readonly broker: BrokerKnowledge

  constructor(spec: FaultSpec, broker: BrokerKnowledge) {
    this.broker = broker
    this.#apis = selectedApis('api' in spec ? spec.api : '*')
    this.#isClient =
      spec.clientId === undefined ? undefined : nameMatcher(spec.clientId, broker.onPatternTimeout)
    this.#connection = spec.connection
    this.#broker = spec.broker
    this.selection = selectionOf(spec, broker.onPatternTimeout)
    this.records = recordMatcher(spec, broker.onPatternTimeout)
    this.#isOnFetchedRecords = spec.kind === 'corrupt' || spec.kind === 'hold'
  }

  /** The innermost kind of entry that is selected. */
  get level(): EntityKind | undefined {
    const { selection } = this
    if (this.records !== undefined) return 'partition'
    if (selection === undefined) return undefined
    return LEVELS.find((kind) => selection[kind] !== undefined)
  }

  /** Whether the API, broker, connection and client match. {@link match} then selects the entries. */
  concerns({ nodeId, context, request }: RequestHead): boolean {
    if (this.#broker !== undefined && this.#broker !== nodeId) return false
    if (this.#apis !== undefined && !this.#apis.has(context.apiKey)) return false
    if (this.#connection !== undefined && this.#connection !== context.connectionId) return false
    if (this.#isClient !== undefined && !this.#isClient(context.clientId ?? '')) return false
    if (!FETCHES.has(context.apiKey))
      return this.records === undefined || context.apiKey === ApiKey.Produce
    return this.selection?.transactionalId === undefined && this.#isFetchOfGroup(context, request)
  }

  /**
   * Whether the fault depends on the partitions or records of this fetch. Only its session, and so its
   * handler, knows which partitions it covers.
   */
  dependsOnFetched({ context: { apiKey } }: Exchange): boolean {
    const { selection } = this
    if (this.#isOnFetchedRecords || this.records !== undefined) return true
    if (apiKey === ApiKey.Fetch) return selection !== undefined
    return selection?.topic !== undefined || selection?.partition !== undefined
  }

  /** A fetch that could also belong to an unselected group is left alone. */
  #isFetchOfGroup(context: RequestHead['context'], request: unknown): boolean {
    const isGroup = this.selection?.group
    if (isGroup === undefined) return true
    if (context.apiKey === ApiKey.ShareFetch)
      return isGroup((request as ShareFetchRequest).groupId ?? '')
    const groups = this.broker.fetchingGroups(context)
    const selected = groups.filter((group) => isGroup(group)).length
    if (selected > 0 && selected < groups.length && !this.#hasReportedClientId) {
      this.#hasReportedClientId = true
      this.broker.onSharedClientId(context.clientId ?? '', groups)
    }
    return selected > 0 && selected === groups.length
  }

  /** @returns undefined if no part of the request is selected */
  match(exchange: Exchange): Match | undefined {
    if (this.selection === undefined && this.records === undefined) return { kind: 'whole' }
    const { request } = exchange.handler
    const split = this.splitter(exchange).split(request, exchange.request)
    if (split.selectedPart !== undefined) {
      return split.rest === undefined ? { kind: 'whole' } : { kind: 'entries', split }
    }
    const kinds = Object.keys(this.selection ?? {}) as EntityKind[]
    const requestsAll = kinds.includes('topic') && hasNullTopics(request, exchange)
    return requestsAll ? { kind: 'all' } : undefined
  }

  reader({ request, context }: Exchange): EntityReader {
    const { keyType } = request as { readonly keyType?: number }
    return new EntityReader(this.broker.topicNames, context.apiVersion, keyType)
  }

  splitter(exchange: Exchange): MessageSplitter {
    return new MessageSplitter(this.reader(exchange), this.#selectionFor(exchange))
  }

  /** Narrows the selection to the partitions of a Produce request that have a selected record. */
  #selectionFor({ context, request }: Exchange): EntitySelection {
    const { records, selection = {} } = this
    if (records === undefined) return selection
    const known = this.#produced.get(context)
    if (known !== undefined) return known
    const selected = new Set<string>()
    for (const { name, topicId, partitionData } of (request as ProduceRequest).topicData) {
      const topic = name || this.broker.topicNames(topicId)
      for (const each of partitionData) {
        if (this.isPartition(topic, each.index) && records(each.records))
          selected.add(`${each.index}/${topic}`)
      }
    }
    const narrowed: EntitySelection = {
      ...selection,
      partition: (index, topic) => selected.has(`${index}/${topic}`),
    }
    this.#produced.set(context, narrowed)
    return narrowed
  }

  /** Whether a partition matches the topic and partition selectors. */
  isPartition(topic: string | undefined, partition: number): boolean {
    const tests = this.selection ?? {}
    const isTopic = tests.topic === undefined || (topic !== undefined && tests.topic(topic))
    return isTopic && (tests.partition === undefined || tests.partition(partition))
  }
}

function selectionOf(
  selectors: FaultSelectors,
  onTimeout: OnPatternTimeout,
): EntitySelection | undefined {
  const selection: EntitySelection = {}
  const add = (kind: EntityKind, selector: NameSelector | undefined): void => {
    if (selector === undefined) return
    const matches = nameMatcher(selector, onTimeout)
    selection[kind] = (name) => matches(String(name))
  }
  add('topic', selectors.topic)
  add('group', selectors.group)
  add('transactionalId', selectors.transactionalId)
  const { partition } = selectors
  if (partition !== undefined) selection.partition = (index) => index === partition
  return Object.keys(selection).length === 0 ? undefined : selection
}

/** In Metadata v0, an empty topic list requests all topics. */
function hasNullTopics(message: AnyMessage, { context, request }: Exchange): boolean {
  const isFirstMetadata = message.name === 'MetadataRequest' && context.apiVersion === 0
  if (isFirstMetadata) return (request as { topics: unknown[] }).topics.length === 0
  return hasNullArray(message.name, message.fields, request as Struct, context.apiVersion)
}

function hasNullArray(message: string, fields: Fields, value: Struct, version: number): boolean {
  return Object.entries(fields).some(([name, field]) => {
    const {
      type,
      modifiers: { versions },
    } = field
    if (type.kind !== 'array' || version < versions.min || version > versions.max) return false
    if (!isEntryArray(message, name, field)) return false
    const values = value[name]
    if (values === null) return true
    const { element } = type
    if (element.kind !== 'struct' || !Array.isArray(values)) return false
    return values.some((each) => hasNullArray(message, element.fields, each as Struct, version))
  })
}
