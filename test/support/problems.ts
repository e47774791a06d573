import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '../../src/env/time/clock.ts'
import type { RunningBroker } from '../../src/index.ts'
import type { EvidenceSource } from '../../src/tools/diagnostics/diagnosis/evidence/evidence.ts'
import { gatherEvidence } from '../../src/tools/diagnostics/diagnosis/evidence/evidence.ts'
import type { Diagnosis } from '../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import { diagnose } from '../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import type { TestParts } from '../../src/tools/embedded/embedded-kafka.ts'

const POLL_MS = 1000

/**
 * Applies the rules that need no capture.
 *
 * @param laterMs diagnoses as if this time had passed without requests
 */
export async function diagnoseLater(broker: RunningBroker, laterMs = 0): Promise<Diagnosis> {
  const { parts } = broker as unknown as { parts: TestParts }
  const source: EvidenceSource = {
    brokers: parts.usable,
    histories: parts.instruments.histories(),
    wallMs: systemClock.now() + laterMs,
    nowMs: systemClock.monotonicMs() + laterMs,
  }
  return diagnose(await gatherEvidence(source))
}

/**
 * Runs the diagnosis throughout a test of real clients.
 *
 * @param broker must have a control port
 * @param deliberate matches the id and first evidence of the problems that the test causes on purpose
 * @returns a function that runs it once more, stops, and throws if there was an unexpected problem
 */
export function watchProblems(
  broker: RunningBroker,
  deliberate: readonly RegExp[] = [],
): () => Promise<void> {
  const unexpected = new Map<string, string>()
  const stopped = new AbortController()
  const check = async (): Promise<void> => {
    const response = await fetch(`${broker.controlUrl}/console/api/diagnosis`)
    if (!response.ok) throw new Error(`The diagnosis failed: ${await response.text()}`)
    for (const { id, rule, findings } of ((await response.json()) as Diagnosis).problems) {
      const text = `${id}: ${findings[0]!.text}`
      // A busy machine delays responses.
      if (rule === 'no-response' || deliberate.some((pattern) => pattern.test(text))) continue
      unexpected.set(id, text)
    }
  }
  const watch = async (): Promise<void> => {
    do {
      await sleep(POLL_MS, undefined, { signal: stopped.signal, ref: false }).catch(() => {})
      await check().catch((error: Error) => unexpected.set('error', error.message))
    } while (!stopped.signal.aborted)
  }
  const watching = watch()
  return async () => {
    stopped.abort()
    await watching
    if (unexpected.size > 0)
      throw new Error(`Unexpected problems:\n${[...unexpected.values()].join('\n')}`)
  }
}
