import { compactionScenario } from './compaction-scenario.ts'
import { crashEverywhere, type Scenario } from './crash-points.ts'
import { deletionScenario } from './deletion-scenario.ts'
import { logScenarios } from './log-scenarios.ts'
import { metadataScenario } from './metadata-scenario.ts'
import { moveScenario } from './move-scenario.ts'

type Crashes = ReturnType<typeof crashEverywhere>

/** A scenario whose `crash` function tests every `stride`-th crash point. */
export interface Crashable {
  readonly name: string
  readonly crash: (stride: number) => Crashes
}

function crashable<P>(scenario: Scenario<P>): Crashable {
  return { name: scenario.name, crash: (stride) => crashEverywhere(scenario, stride) }
}

export const scenarios: readonly Crashable[] = [
  ...logScenarios.map(crashable),
  crashable(deletionScenario),
  crashable(compactionScenario),
  crashable(metadataScenario),
  crashable(moveScenario),
]
