// Projects that adopt a kit as its README describes.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { snippetsOf } from '../../support/doc-snippets.ts'
import type { RunResult } from '../../support/run.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { runWithoutTap } from '../examples/package.ts'

type Texts = Readonly<Record<string, string>>

export const timeoutMs = 900_000
export const VERSION: string = JSON.parse(readFileSync('package.json', 'utf8')).version

export function projectWith(t: Teardown, files: Texts): string {
  const folder = temporaryDirectory(t)
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

export const tryShell = (cwd: string, script: string, env?: Texts): Promise<RunResult> =>
  runWithoutTap('/bin/sh', ['-ec', script], { cwd, env, timeoutMs })

/**
 * Runs a script, and returns its output.
 * @throws Error if it fails
 */
export async function shell(cwd: string, script: string, env?: Texts): Promise<string> {
  const { code, stdout, stderr } = await tryShell(cwd, script, env)
  if (code !== 0) throw new Error(`${script}: exit code ${code}\n${stdout}${stderr}`)
  return stdout
}

/** Commits a project, and returns a second developer's clone. */
export async function cloneOf(t: Teardown, project: string): Promise<string> {
  const clone = temporaryDirectory(t)
  const commit = 'git -c user.name=Test -c user.email=test@example.com commit -qm Test'
  await shell(project, `git init -q; git add .; ${commit}; git clone -q . '${clone}'`)
  return clone
}

/** Returns the first code block of a kit's README that contains a text. Its git URL is this checkout's last commit. */
export async function documented(kit: string, text: string): Promise<string> {
  const page = `kits/${kit}/README.md`
  const snippet = snippetsOf(page, readFileSync(page, 'utf8')).find(({ code }) =>
    code.includes(text),
  )
  if (snippet === undefined) throw new Error(`${page} has no code block with ${text}`)
  const commit = await shell('.', 'git rev-parse HEAD')
  return snippet.code
    .replaceAll('https://HOST/OWNER/samsa.git', pathToFileURL(process.cwd()).href)
    .replaceAll('COMMIT', commit.trim())
}
