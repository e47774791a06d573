import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import type { Session } from '../../support/requests/session.ts'
import type { DescribedConfig } from './values.ts'

/** Kafka's `AlterConfigOp.OpType`, in the order of the ids. */
export const OPERATIONS = ['SET', 'DELETE', 'APPEND', 'SUBTRACT'] as const

export type Change = readonly [operation: (typeof OPERATIONS)[number], name: string, value: string]

export interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

/** One IncrementalAlterConfigs request for a resource that has no other configs than `before`. */
export interface Alteration {
  readonly resource: Resource
  readonly changes: readonly Change[]
  readonly before?: Change
  readonly validateOnly: boolean
}

export interface Outcome {
  readonly error: string
  readonly message: string | null
  /** The changed configs, if the broker stored them. */
  readonly described?: readonly DescribedConfig[]
}

/** A resource whose changes show how far the broker has replayed the metadata log. */
const MARKER: Resource = { resourceType: ConfigResourceType.CLIENT_METRICS, resourceName: 'marker' }

/** Runs alterations on one broker, and undoes each. */
export class ConfigClient {
  #markers = 0
  private readonly session: Session

  constructor(session: Session) {
    this.session = session
  }

  async run({ resource, changes, before, validateOnly }: Alteration): Promise<Outcome> {
    const hasValue =
      before !== undefined && (await this.#store(resource, [before])).error === 'NONE'
    if (validateOnly) return this.#alter(resource, changes, true)
    let outcome = await this.#store(resource, changes)
    const names = changes.map(([, name]) => name)
    if (outcome.error === 'NONE') {
      outcome = { ...outcome, described: await this.describe(resource, names) }
    }
    if (hasValue || outcome.error === 'NONE') {
      const deletions = names.map((name): Change => ['DELETE', name, ''])
      const { error } = await this.#store(resource, deletions)
      if (error !== 'NONE') throw new Error(`Failed to delete ${names}: ${error}`)
    }
    return outcome
  }

  async describe(
    resource: Resource,
    configurationKeys: readonly string[] | null = null,
  ): Promise<DescribedConfig[]> {
    const body = { resources: [{ ...resource, configurationKeys }], includeSynonyms: true }
    const { results } = await this.session.requestUnrecorded(ApiKey.DescribeConfigs, 4, body)
    return results[0].configs
  }

  async #store(resource: Resource, changes: readonly Change[]): Promise<Outcome> {
    const outcome = await this.#alter(resource, changes, false)
    if (outcome.error !== 'NONE') return outcome
    await this.#awaitMarker()
    // Kafka publishes an image before it applies the broker configs in it.
    if (resource.resourceType === ConfigResourceType.BROKER) await this.#awaitMarker()
    return outcome
  }

  async #awaitMarker(): Promise<void> {
    const value = `marker-${++this.#markers}`
    await this.#alter(MARKER, [['SET', 'metrics', value]], false)
    for (;;) {
      const [config] = await this.describe(MARKER, ['metrics'])
      if (config?.value === value) return
    }
  }

  async #alter(
    resource: Resource,
    changes: readonly Change[],
    validateOnly: boolean,
  ): Promise<Outcome> {
    const configs = changes.map(([operation, name, value]) => ({
      configOperation: OPERATIONS.indexOf(operation),
      name,
      value,
    }))
    const body = { resources: [{ ...resource, configs }], validateOnly }
    const response = await this.session.requestUnrecorded(ApiKey.IncrementalAlterConfigs, 1, body)
    const [{ errorCode, errorMessage }] = response.responses
    return { error: errorName(errorCode) ?? `${errorCode}`, message: errorMessage }
  }
}
