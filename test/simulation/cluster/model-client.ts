import { ErrorCode, errorName } from '../../../src/protocol/errors.ts'
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../../src/protocol/schema/incremental-alter-configs.ts'
import { Client, type ClientEnvironment, isRetriable } from '../../support/cluster/client.ts'
import type { Counters } from './counters.ts'
import type { Histories } from './model/histories.ts'
import type { PartitionHistory } from './model/partition-history.ts'

const SET = 0

export interface Target {
  readonly topic: string
  readonly topicId: string
  readonly leader: number
  readonly history: PartitionHistory
}

/** A client that compares its results with the partition histories. */
export class ModelClient extends Client {
  private readonly histories: Histories
  readonly counters: Counters

  constructor(
    environment: ClientEnvironment,
    name: string,
    histories: Histories,
    counters: Counters,
  ) {
    super(environment, name)
    this.histories = histories
    this.counters = counters
  }

  /** Sets dynamic configs, retrying until that succeeds. */
  async configure(
    resourceType: number,
    resourceName: string,
    config: Readonly<Record<string, string>>,
  ): Promise<void> {
    const configs = Object.entries(config).map(([name, value]) => ({
      name,
      value,
      configOperation: SET,
    }))
    const body = { resources: [{ resourceType, resourceName, configs }], validateOnly: false }
    await this.until(async () => {
      const response = await this.requestAny(
        IncrementalAlterConfigsRequest,
        IncrementalAlterConfigsResponse,
        body,
      )
      return (
        this.succeeded('IncrementalAlterConfigs', response?.responses[0]?.errorCode) || undefined
      )
    })
  }

  /** Looks up partition 0 of a topic. Returns undefined if it is deleted or has no leader. */
  async target(topic: string): Promise<Target | undefined> {
    const found = await this.tryTopic(topic)
    if (found === undefined) return undefined
    const history = this.histories.of(topic, found.id, 0)
    return { topic, topicId: found.id, leader: found.leaders.get(0)!, history }
  }

  /**
   * Traces the result of a request and returns whether it succeeded.
   *
   * @param errorCode undefined if there was no response
   * @throws Error if the error is neither retriable nor `expected`
   */
  succeeded(
    request: string,
    errorCode: number | undefined,
    expected: readonly number[] = [],
  ): boolean {
    const result = `${request}: ${errorCode === undefined ? 'no response' : errorName(errorCode)}`
    this.trace(result)
    if (errorCode === ErrorCode.NONE) return true
    if (errorCode === undefined || isRetriable(errorCode) || this.isDiskFailure(errorCode))
      return false
    if (expected.includes(errorCode)) return false
    throw new Error(`Unexpected error for ${this.name}: ${result}`)
  }
}
