import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ScenarioCluster } from './scenario-cluster.ts'

// Runs the Raft scenarios in scenarios/. A line that starts with `>` is a command, and the indented
// lines below it are its complete expected trace. After an intended change, run
// `UPDATE_SCENARIOS=1 npm test -- test/unit/raft/core/scenarios.test.ts` and review the diff.
//
// Commands (numbers are replica ids):
//   start 1 2 3       Start static voters with empty logs
//   elected 1 2 3     Start static voters and elect the first
//   formatted 1 2 3   Start dynamic voters (KIP-853) and elect the first
//   join 4 1          Start observer 4 with bootstrap server 1 (3b is replica 3 with another disk)
//   add 1 4           Request that leader 1 add voter 4
//   remove 1 4        Request that leader 1 remove voter 4
//   update 1 2        Report the supported versions of voter 2 to leader 1
//   upgrade 1         Upgrade kraft.version on leader 1
//   timeout 2 3       Advance each replica's clock until its role changes
//   tick 1            Advance the replica's clock until it sends a message
//   deliver           Deliver messages until none remain
//   append 1 a b      Append the values as one batch
//   resign 1          Resign as leader
//   isolate 1         Drop all messages from and to the replica
//   reconnect 1       End the isolation
//   snapshot 1        Take a snapshot at the high watermark and delete the log before it
//   status            Print the role and log of each replica
const FOLDER = join(process.cwd(), 'test/unit/raft/core/scenarios')

function runScenario(scenario: string): string {
  const cluster = new ScenarioCluster()
  const lines = scenario.split('\n').filter((line) => !line.startsWith('  '))
  return lines
    .flatMap((line) => {
      if (!line.startsWith('> ')) return [line]
      return [line, ...cluster.execute(line.slice(2)).map((event) => `  ${event}`)]
    })
    .join('\n')
}

for (const file of readdirSync(FOLDER)) {
  t.test(file, async (t) => {
    const path = join(FOLDER, file)
    const scenario = readFileSync(path, 'utf8')
    const actual = runScenario(scenario)
    if (process.env.UPDATE_SCENARIOS) writeFileSync(path, actual)
    else t.equal(actual, scenario)
  })
}
