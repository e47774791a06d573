// @tools zsh fish

import { spawn } from 'node:child_process'
import { chmodSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { skipUnlessLinux } from '../../support/platform.ts'
import { MAIN, Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

/**
 * Per shell: the command that starts it without user settings, and the one that enables completion.
 */
const SHELLS = {
  bash: ['bash --norc --noprofile -i', 'source <(samsa completion bash)'],
  zsh: ['zsh -f -i', 'autoload -Uz compinit; compinit -D; source <(samsa completion zsh)'],
  fish: ['fish --no-config --interactive', 'samsa completion fish | source'],
} as const

/** The keys that complete each group's name. */
const NAMES: Readonly<Record<string, readonly string[]>> = {
  'a$(touch made)': ['a\t', "'a\t", '"a\t'],
  'my group': ['m\t', 'my\\ g\t', '"my \t'],
  'it\'s "x" & y > made': ['i\t', "'i\t"],
  'b`touch made`;*!!\\': ['b\t'],
  'host:one=é two': ['host:o\t'],
  '$(touch made)"': ['"\\$\t'],
  // The first Tab completes the common prefix.
  'team (red)': ['t\tr\t'],
  'team (blue)': [],
}

const options = skipUnlessLinux("the terminal comes from util-linux's script")

t.test('completion', options, async (t) => {
  const directory = temporaryDirectory(t)
  const broker = new Samsa(t, directory, ['start', '--memory', '--port', '0'])
  const bootstrap = `localhost:${(await broker.ready()).port}`
  await samsa(t, directory, 'topics', 'create', 'orders', '-b', bootstrap)
  for (const group of [...Object.keys(NAMES), 'z\ntouch made', '-z']) {
    await samsa(t, directory, 'groups', 'commit', '-b', bootstrap, '--', group, 'orders:0=0')
  }
  writeFileSync(join(directory, 'seed.yaml'), '')
  // A file is no candidate where a group matches.
  writeFileSync(join(directory, 'main.txt'), '')
  // The wrapper records the arguments of every other command than `completion`.
  const wrapper = `#!/bin/sh
if [ "$1" = completion ]; then exec '${process.execPath}' '${MAIN}' "$@"; fi
printf '%s\\n' "$@" > partial && mv partial arguments`
  writeFileSync(join(directory, 'samsa'), wrapper)
  chmodSync(join(directory, 'samsa'), 0o755)

  for (const [name, [shell, setUp]] of Object.entries(SHELLS)) {
    await t.test(`${name} completes each name as one word`, async (t) => {
      const enter = startShell(t, directory, shell, bootstrap)
      await enter(`${setUp}; samsa ready`)
      t.strictSame(await enter('samsa top\tdesc\tor\t--js\t'), [
        'topics',
        'describe',
        'orders',
        '--json',
      ])
      t.strictSame(await enter('samsa start --seed see\t'), ['start', '--seed', 'seed.yaml'])
      for (const [group, ways] of Object.entries(NAMES)) {
        for (const keys of ways) {
          const entered = await enter(`samsa groups describe ${keys}`)
          t.strictSame(entered, ['groups', 'describe', group], JSON.stringify(keys))
        }
      }
      t.strictSame(await enter('samsa groups describe z\t'), ['groups', 'describe', 'z'])
      t.notOk(existsSync(join(directory, 'made')))
    })
  }
})

/** Returns a function that types a line, and returns the arguments that `samsa` has received. */
function startShell(t: Test, directory: string, shell: string, bootstrap: string) {
  // Completion needs a terminal, which `script` provides.
  const terminal = spawn('script', ['-qefc', `stty cols 200; ${shell}`, '/dev/null'], {
    cwd: directory,
    env: {
      PATH: `${directory}:${process.env.PATH}`,
      HOME: directory,
      TERM: 'xterm',
      LANG: 'C.UTF-8',
      SAMSA_BOOTSTRAP: bootstrap,
    },
  })
  t.teardown(() => terminal.kill('SIGKILL'))
  let output = ''
  terminal.stdout.on('data', (text) => {
    output += text
  })
  const file = join(directory, 'arguments')
  return async (keys: string): Promise<string[]> => {
    rmSync(file, { force: true })
    output = ''
    terminal.stdin.write(`${keys}\r`)
    await until(() => existsSync(file), `the command ${JSON.stringify(keys)}`).catch((error) => {
      throw new Error(`${error.message}; the terminal shows ${JSON.stringify(output.slice(-600))}`)
    })
    return readFileSync(file, 'utf8').split('\n').slice(0, -1)
  }
}
