import { spawn } from 'node:child_process'
import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { skipUnlessLinux } from '../../support/platform.js'
import { MAIN, Samsa, samsa } from '../../support/samsa-command.js'
import { temporaryDirectory } from '../../support/teardown.js'
import { until } from '../../support/until.js'

/**
 * Per shell: the command that starts it without user settings, and the one that enables completion.
 */
const SHELLS = {
  zsh: ['zsh -f -i', 'autoload -Uz compinit; compinit -D; source <(samsa completion zsh)'],
  fish: ['fish --no-config --interactive', 'samsa completion fish | source'],
} as const

for (const [name, [shell, setUp]] of Object.entries(SHELLS)) {
  t.test(
    `${name} completes commands, options and topics`,
    skipUnlessLinux("the terminal comes from util-linux's script"),
    async (t) => {
      const directory = temporaryDirectory(t)
      const broker = new Samsa(t, directory, ['start', '--memory', '--port', '0'])
      const { port } = await broker.ready()
      const bootstrap = ['--bootstrap', `localhost:${port}`]
      await samsa(t, directory, 'topics', 'create', 'orders', '--partitions', '3', ...bootstrap)

      writeFileSync(
        join(directory, 'samsa'),
        `#!/bin/sh\nexec '${process.execPath}' '${MAIN}' "$@"`,
      )
      chmodSync(join(directory, 'samsa'), 0o755)
      // Completion needs a terminal, which `script` provides.
      const terminal = spawn('script', ['-qefc', `stty cols 200; ${shell}`, '/dev/null'], {
        cwd: directory,
        env: {
          PATH: `${directory}:${process.env.PATH}`,
          HOME: directory,
          TERM: 'xterm',
          SAMSA_BOOTSTRAP: `localhost:${port}`,
        },
      })
      t.teardown(() => terminal.kill('SIGKILL'))
      let output = ''
      terminal.stdout.on('data', (text) => {
        output += text
      })
      const type = async (keys: string, response: RegExp): Promise<void> => {
        output = ''
        terminal.stdin.write(keys)
        await until(() => response.test(output), `${name} to respond to ${JSON.stringify(keys)}`)
        t.pass(keys)
      }
      await type(`${setUp}; echo set' 'up\r`, /set up/)
      await type('samsa top\tdesc\tor\t--js\t\r', /"partitions"/)
      writeFileSync(join(directory, 'seed.yaml'), '')
      await type('samsa start --seed see\t', /seed\.yaml/)
    },
  )
}
