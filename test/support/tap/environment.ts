// Runs before tap and the tests' own imports, which read the environment when they load.
import { readFileSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import { PAGE_FILE } from '../../../scripts/test/test-build.ts'
import { readTestFile } from '../../../scripts/test/test-file.ts'
import { environmentFor, isInstalled, SANDBOX } from '../../../scripts/test/tools.ts'

export const { NODE_OPTIONS } = process.env

/** Provides what the runner would. */
function prepareDirectRun(file: string): void {
  const { path, tools } = readTestFile(relative('.', file))
  const missing = tools.find((tool) => !isInstalled(tool))
  if (missing !== undefined) {
    console.error(`${missing} is missing. To install it, run: npm test -- --install ${path}`)
    process.exit(2)
  }
  if (tools.includes('sandbox') && process.env.SAMSA_TEST_SANDBOX === undefined) {
    process.execve!(SANDBOX, [SANDBOX, process.execPath, ...process.execArgv, path])
  }
  for (const [name, value] of Object.entries(environmentFor(tools))) {
    if (value !== undefined) process.env[name] = value
  }
}

const entryPoint = process.argv[1]
// Tests name files from the project's root.
process.chdir(resolve(import.meta.dirname, '../../..'))
if (entryPoint?.endsWith('.test.ts')) prepareDirectRun(entryPoint)

// A breakpoint must not cause a timeout. The runner has its own.
process.env.TAP_TIMEOUT = '0'
// Child processes and worker threads must not inherit the options of the runner or the debugger.
process.execArgv = []
// Without this constant, each process that serves the console would bundle its page.
if (process.env.SAMSA_TEST_BUILT === '1') {
  Object.defineProperty(globalThis, 'SAMSA_PAGE', { get: () => readFileSync(PAGE_FILE, 'utf8') })
}
