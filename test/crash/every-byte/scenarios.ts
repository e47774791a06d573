import { compactionScenario } from './compaction-scenario.js'
import { crashEverywhere, type Scenario } from './crash-points.js'
import { deletionScenario } from './deletion-scenario.js'
import { logScenarios } from './log-scenarios.js'
import { metadataScenario } from './metadata-scenario.js'
import { moveScenario } from './move-scenario.js'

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
