import { shellQuote } from '../../../../util/shell-quote.ts'
import { PROFILE_NAMES } from '../../../embedded/options/profiles.ts'
import type { Exploration, ExploreOptions } from '../../../explore/exploration.ts'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.ts'
import { parseChoice, parsePort, parseSetting } from '../../parsing/option-values.ts'
import type { Options, ValueName } from '../../parsing/options.ts'
import { UsageError } from '../../parsing/usage.ts'
import { parseDuration } from '../../parsing/values.ts'
import { escapeControls, printStderr } from '../../terminal/terminal.ts'

const EXIT_CODES = { passed: 0, failed: 1, broken: 2, inconclusive: 3 } as const

const options = {
  run: {
    value: 'CMD',
    help: 'Shell command of the service, which is disturbed, killed and restarted (default: disturb the clients of the test)',
  },
  seed: { value: 'FILE', help: 'Load this seed file into the broker of each trial' },
  'vary-data': { help: 'Also try a tombstone, an aborted transaction and more partitions' },
  'poison-records': {
    help: 'Also insert a record that cannot be decoded, and require the valid ones after it',
  },
  port: {
    value: 'N',
    help: 'Port for the disturbed clients, if their address is fixed (default: a free port)',
  },
  set: { value: 'KEY=VALUE', multiple: true, help: 'Override a Kafka broker setting' },
  profile: {
    value: 'NAME',
    choices: PROFILE_NAMES,
    help: 'Select a settings profile (default: test, with short idle fetches)',
  },
  quick: { help: 'Try only a fixed short set of the disturbances that find most bugs' },
  only: {
    value: 'NAMES',
    multiple: true,
    help: 'Try only these disturbances: kinds, APIs or ids, separated by commas',
  },
  skip: { value: 'NAMES', multiple: true, help: 'Omit these disturbances' },
  'keep-going': { help: 'Continue after a failure, and report all distinct ones' },
  budget: {
    value: 'DURATION',
    help: 'Start no new disturbance after this time (default: 120s, or until each kind has been tried)',
  },
  timeout: {
    value: 'DURATION',
    help: 'Fail a trial after this time (default: derived from the undisturbed run)',
  },
  replay: { value: 'ID', help: 'Run only this disturbance from an earlier report, once' },
} satisfies Options

type ExploreCall = CommandContext<typeof options>

export const exploreCommands: readonly CommandForm[] = [
  withOptions({
    words: 'explore',
    args: ['TEST_CMD...'],
    help: 'Find bugs in a Kafka application: run its test repeatedly, each time with a fresh broker and one disturbance. Put -- before the test command. Exits with 1 for a confirmed failure, with 2 if the undisturbed run fails or no disturbance was tried, and with 3 if the result is inconclusive.',
    options,
    examples: [
      [
        "samsa explore --seed seed.yaml --run 'node service.js' -- npm test",
        'Both get KAFKA_BOOTSTRAP_SERVERS, SAMSA_CONTROL_URL, SAMSA_RUN_DIR and SAMSA_EXPLORE_TIMEOUT_MS',
      ],
    ],
    run,
  }),
]

async function run(call: ExploreCall): Promise<CommandOutput> {
  const { args, value, values, has, setExitCode } = call
  const duration = (name: ValueName<typeof options>): number | undefined => {
    const text = value(name)
    const message = () => `--${name} ${text}: expected a duration such as 90s or 5m`
    return text === undefined ? undefined : parseDuration(text, message)
  }
  const { progressLine, reportLines } = await import('../../../explore/verdict/report.ts')
  const stop = new AbortController()
  call.onStopSignal((exitCode) => stop.abort(exitCode))
  const result = await explore({
    test: args,
    run: value('run'),
    seed: value('seed'),
    varyData: has('vary-data'),
    poisonRecords: has('poison-records'),
    port: parsePort(call, 'port'),
    config: Object.fromEntries(values('set').map(parseSetting)),
    profile: parseChoice(call, 'profile', PROFILE_NAMES),
    quick: has('quick'),
    only: values('only').flatMap((each) => each.split(',')),
    skip: values('skip').flatMap((each) => each.split(',')),
    keepGoing: has('keep-going'),
    budget: duration('budget'),
    timeout: duration('timeout'),
    replay: value('replay'),
    signal: stop.signal,
    onTrial: (trial) => printStderr(escapeControls(progressLine(trial))),
  })
  const { outcome, findings, unconfirmed } = result
  setExitCode?.(outcome === 'interrupted' ? stop.signal.reason : EXIT_CODES[outcome])
  const suspicious = unconfirmed.filter(({ isSuspicious }) => isSuspicious)
  const crashes = result.recoveredCrashes.filter(({ id }) => id !== '')
  const replayed =
    findings.length > 0 || value('replay') ? findings : [...suspicious, ...crashes].slice(0, 1)
  const commands = await Promise.all(replayed.map(({ id }) => replayCommandOf(call, id)))
  return {
    json: { ...result, replayCommand: findings.length > 0 ? commands[0] : null },
    lines: ['', ...reportLines(result, commands).map(escapeControls)],
  }
}

/** Exit code 1 means a finding, so every error, such as an invalid seed, is a usage error. */
async function explore(settings: ExploreOptions): Promise<Exploration> {
  const { loadConsole } = await import('../../../console/load-console.ts')
  const { runExploration } = await import('../../../explore/explorer.ts')
  try {
    return await runExploration(settings, loadConsole)
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}

async function replayCommandOf({ args, value, values }: ExploreCall, id: string): Promise<string> {
  const { shellLine } = await import('../../../../env/process/process-tree.ts')
  const names = ['seed', 'run', 'port', 'set', 'profile', 'timeout'] as const
  const repeated = names.flatMap((name) =>
    (name === 'set' ? values(name) : [value(name) ?? []].flat()).flatMap((text) => [
      `--${name}`,
      text,
    ]),
  )
  const words = ['samsa', 'explore', '--replay', id, ...repeated, '--', ...args]
  return process.platform === 'win32' ? shellLine(words) : words.map(shellQuote).join(' ')
}
