import type { Finding } from './finding.ts'
import type { Lab, Prediction, Settings, Step } from './lab.ts'
import type { Override } from './overrides.ts'
import type { Narrator } from './run-lab.ts'

interface StepReport {
  readonly says: string
  readonly prediction: Prediction | undefined
  findings: readonly Finding[]
}

/** The output of `samsa lab --json`. */
export interface LabReport extends Pick<Lab, 'introduction' | 'links'> {
  readonly name: string
  readonly title: string
  readonly shows: string
  readonly settings: Settings
  readonly overrides: readonly Override[]
  readonly steps: readonly StepReport[]
}

/** A narrator that collects a report and never pauses. */
export class Reporter implements Narrator {
  #lab: Omit<LabReport, 'steps'> | undefined
  readonly #steps: StepReport[] = []

  get report(): LabReport {
    return { ...this.#lab!, steps: this.#steps }
  }

  onStart(
    { name, title, summary, introduction, links }: Lab,
    _: unknown,
    settings: Settings,
  ): void {
    this.#lab = { name, title, shows: summary, introduction, links, settings, overrides: [] }
  }

  onOverrides(overrides: readonly Override[]): void {
    this.#lab = { ...this.#lab!, overrides }
  }

  onStep({ narration, prediction }: Step): void {
    this.#steps.push({ says: narration, prediction, findings: [] })
  }

  onFindings(findings: readonly Finding[]): void {
    this.#steps.at(-1)!.findings = findings
  }

  pause(): Promise<void> {
    return Promise.resolve()
  }
}
