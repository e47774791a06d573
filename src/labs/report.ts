import type { Finding } from './finding.js'
import type { Lab, Step } from './lab.js'
import type { Narrator } from './run-lab.js'

/** The output of `samsa lab --json`. */
export interface LabReport {
  readonly name: string
  readonly title: string
  readonly shows: string
  readonly steps: readonly { readonly says: string; readonly findings: readonly Finding[] }[]
}

/** A narrator that collects a report and never pauses. */
export class Reporter implements Narrator {
  #lab: Omit<LabReport, 'steps'> | undefined
  readonly #steps: { readonly says: string; findings: readonly Finding[] }[] = []

  get report(): LabReport {
    return { ...this.#lab!, steps: this.#steps }
  }

  onStart({ name, title, summary }: Lab): void {
    this.#lab = { name, title, shows: summary }
  }

  onStep({ narration }: Step): void {
    this.#steps.push({ says: narration, findings: [] })
  }

  onFindings(findings: readonly Finding[]): void {
    this.#steps.at(-1)!.findings = findings
  }

  pause(): Promise<void> {
    return Promise.resolve()
  }
}
