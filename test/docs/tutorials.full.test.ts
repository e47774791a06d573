// @tools namespaces

// Follows each tutorial as written, on the default ports, and compares the output with the page.
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { t } from '#tap'
import { type Snippet, snippetsOf } from '../support/doc-snippets.ts'
import { run } from '../support/run.ts'
import { runInSandbox } from '../support/sandbox.ts'
import { temporaryDirectory } from '../support/teardown.ts'

const built = await run(process.execPath, ['scripts/build.mjs'], { timeoutMs: 300_000 })
if (built.code !== 0) throw new Error(built.stderr)

/** Replaces `npm install`, which needs a registry. `scripts/try-package.ts` covers that. */
function linkPackages(project: string): void {
  mkdirSync(join(project, 'node_modules/.bin'), { recursive: true })
  symlinkSync(resolve('.'), join(project, 'node_modules/samsa'))
  symlinkSync(resolve('node_modules/kafkajs'), join(project, 'node_modules/kafkajs'))
  symlinkSync(resolve('dist/cli.cjs'), join(project, 'node_modules/.bin/samsa'))
}

/** A block with a file name is appended to that file. */
function stepOf({ language, info, code }: Snippet, index: number): string {
  if (language === 'text') return ''
  if (language !== 'sh') return `cat >> ${info} << 'END'\n${code}\nEND`
  const commands = code.replace(/^npm install .*/m, '')
  return `(set -e -o pipefail\n${commands}\n) > ../${index}.output 2>&1\necho $? > ../${index}.code`
}

/** An ellipsis matches any text. */
function patternOf(output: string): RegExp {
  const escaped = output.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')
  return new RegExp(`^${escaped.replaceAll('…', '.*')}$`, 's')
}

for (const name of readdirSync('docs/tutorials')) {
  t.test(name, async (t) => {
    const home = temporaryDirectory(t)
    linkPackages(join(home, 'project'))
    const snippets = snippetsOf(name, readFileSync(join('docs/tutorials', name), 'utf8'))
    writeFileSync(join(home, 'steps.sh'), ['cd project', ...snippets.map(stepOf)].join('\n'))
    await runInSandbox(home, ['bash', 'steps.sh'], {
      npm_config_offline: 'true',
      npm_config_update_notifier: 'false',
      // kafkajs triggers this warning.
      NODE_OPTIONS: '--disable-warning=TimeoutNegativeWarning',
    })
    for (const [index, { at, language }] of snippets.entries()) {
      if (language !== 'sh') continue
      const read = (kind: string) => readFileSync(join(home, `${index}.${kind}`), 'utf8').trimEnd()
      t.equal(read('code'), '0', at, { output: read('output') })
      const next = snippets[index + 1]
      if (next?.language === 'text') t.match(read('output'), patternOf(next.code), next.at)
    }
  })
}
