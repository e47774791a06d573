import { apis } from '../../../src/protocol/apis.ts'
import type { secured } from '../../support/requests/secured.ts'
import type { Session } from '../../support/requests/session.ts'

/** A sequence of requests that runs against each broker. `name` also names its recording. */
export interface Script {
  readonly name: string
  /**
   * The broker configs that the script needs. Each script runs against a new broker. `log.dirs` entries start
   * with a slash and are placed in a temporary directory.
   */
  readonly config?: Readonly<Record<string, string>>
  /** The default user of the requests, for {@link secured} brokers. */
  readonly defaultUser?: string
  /** Apache Kafka offers client telemetry only if it has a receiver. */
  readonly receivesTelemetry?: boolean
  /** The `metadata.version` to format the directory with (default: that of a new samsa cluster). */
  readonly formattedFor?: string
  /** Whether the script connects to the controller listener instead of the broker. */
  readonly isForController?: boolean
  run(t: Session): Promise<void>
}

/** Returns every supported version of an API, in ascending order. */
export function versionsOf(apiKey: number): number[] {
  const api = apis.get(apiKey)
  if (!api) throw new Error(`no API ${apiKey}`)
  const { min, max } = api.request.versions
  return Array.from({ length: max - min + 1 }, (_, index) => min + index)
}

/** Returns a separate topic name for each script and version. */
export function topicName(script: string, version: number | string): string {
  return `${script}-v${version}`
}
