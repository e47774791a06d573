import type { Finding } from './finding.ts'
import { type Lab, type Prediction, resolveSettings, type Settings, type Step } from './lab.ts'
import type { Override } from './overrides.ts'
import { Stage } from './stage.ts'

/** Presents a lab while it runs. */
export interface Narrator {
  onStart(lab: Lab, stage: Stage, settings: Settings): void
  /** Called before a step runs. @param place `number` starts at 1 */
  onStep(step: Step, place: { readonly number: number; readonly of: number }): void
  /** Called after `onStep` if the step has a prediction. The step runs when it resolves. */
  predict?(prediction: Prediction): Promise<void>
  /** Called at the start and after each step, with all settings so far that differ from Kafka's defaults. */
  onOverrides?(overrides: readonly Override[]): void
  onFindings(findings: readonly Finding[]): void
  /** Resolves when the next step can start or, after the last step, when the cluster can stop. */
  pause(isLast: boolean): Promise<void>
}

/** One of a lab's claims does not hold. */
export class LabFailure extends Error {
  constructor({ name }: Lab, claims: readonly string[]) {
    super(`lab ${name}: check failed: ${claims.join('; ')}`)
    this.name = 'LabFailure'
  }
}

/**
 * Runs a lab on a temporary cluster.
 * @throws RangeError if a setting is invalid
 * @throws LabFailure after the first step with a claim that does not hold
 */
export async function runLab(lab: Lab, narrator: Narrator, given?: Settings): Promise<void> {
  const settings = resolveSettings(lab, given)
  const stage = await Stage.open(lab.cluster)
  try {
    narrator.onStart(lab, stage, settings)
    narrator.onOverrides?.(stage.readOverrides())
    const steps = lab.steps(stage, settings)
    for (const [at, step] of steps.entries()) {
      narrator.onStep(step, { number: at + 1, of: steps.length })
      if (step.prediction !== undefined) await narrator.predict?.(step.prediction)
      const findings = await step.run()
      narrator.onOverrides?.(stage.readOverrides())
      narrator.onFindings(findings)
      const wrong = findings.flatMap((each) => ('claim' in each && !each.holds ? each.claim : []))
      if (wrong.length > 0) throw new LabFailure(lab, wrong)
      await narrator.pause(at === steps.length - 1)
    }
  } finally {
    await stage.close()
  }
}
