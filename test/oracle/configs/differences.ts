import { isDeepStrictEqual } from 'node:util'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import type { Alteration, Outcome } from './alteration.ts'

/** A documented difference. The patterns match `NAME=VALUE` and each broker's `ERROR: message`. */
export interface Deviation {
  /** The anchor in docs/deviations.md. */
  readonly id: string
  readonly change?: RegExp
  readonly kafka: RegExp
  readonly samsa: RegExp
}

const ACCEPTED = /^NONE/
const INVALID = /^INVALID_REQUEST/

export const DEVIATIONS: readonly Deviation[] = [
  { id: 'loadable-classes', kafka: /Class .* could not be found/, samsa: /^NONE|cluster level/ },
  { id: 'loadable-classes', kafka: /DynamicMetricsReporters/, samsa: ACCEPTED },
  { id: 'no-thread-pools', kafka: /(double|half) the current value/, samsa: ACCEPTED },
  { id: 'config-providers', kafka: ACCEPTED, samsa: /'config.providers' values must not be empty/ },
  {
    id: 'client-patterns',
    change: /^match=client_id=(a\{|\[\])$/,
    kafka: /Illegal/,
    samsa: ACCEPTED,
  },
  {
    id: 'clearer-errors',
    kafka: /^INVALID_REQUEST.*(\/ by zero|For input string|end -1|\[0, -1\))/,
    samsa: INVALID,
  },
  {
    id: 'clearer-errors',
    change: /^(process\.roles|controller\.listener\.names)=/,
    kafka: /^UNKNOWN_SERVER_ERROR/,
    samsa: /^INVALID_REQUEST: Cannot update these configs dynamically/,
  },
  {
    id: 'clearer-errors',
    change: /^listener\.name\./,
    kafka: /^INVALID_REQUEST.*cluster level/,
    samsa: /^INVALID_REQUEST: Invalid value/,
  },
]

/** Removes the listeners' addresses, and the text that Kafka puts around the reason for a broker config. */
function reasonOf(message: string | null): string | undefined {
  return message
    ?.replace(/^Invalid value \S+: (.*) for configuration Invalid dynamic configuration$/, '$1')
    .replace(/^(requirement failed|\S+Exception): /, '')
    .replace(/:\/\/[\w.]+:\d+/g, '://ADDRESS')
}

/** Returns the part of an outcome that is equal on both brokers. */
export function comparable({ resource }: Alteration, outcome: Outcome): Outcome {
  if (resource.resourceType !== ConfigResourceType.BROKER) return outcome
  return { ...outcome, message: reasonOf(outcome.message) ?? null }
}

export function isSame(alteration: Alteration, kafka: Outcome, samsa: Outcome): boolean {
  return isDeepStrictEqual(comparable(alteration, kafka), comparable(alteration, samsa))
}

export function deviationOf(
  { changes }: Alteration,
  kafka: Outcome,
  samsa: Outcome,
): Deviation | undefined {
  const change = changes.map(([, name, value]) => `${name}=${value}`).join(' ')
  return DEVIATIONS.find(
    (each) =>
      (each.change?.test(change) ?? true) &&
      each.kafka.test(`${kafka.error}: ${kafka.message}`) &&
      each.samsa.test(`${samsa.error}: ${samsa.message}`),
  )
}
