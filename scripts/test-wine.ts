// node scripts/test-wine.ts [ARGUMENTS of scripts/test.ts]
// Runs tests with Windows Node under Wine. The command is built on Linux, because the checkout has no esbuild for Windows.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { openSync } from 'node:fs'
import { join } from 'node:path'
import { buildForTests } from './test/test-build.ts'
import { missingTool, toolEnvironment } from './test/tools.ts'

const OUTPUT = 'build/wine-output.txt'

const missing = await missingTool(['wine'], true)
if (missing !== undefined) throw new Error(`Failed to install ${missing}`)
await buildForTests()

// Windows Node cannot write to a Unix pipe, so `tail` relays its output from a file.
const output = openSync(OUTPUT, 'w')
const windowsNode = ['wine', 'node.exe'].map((name) => join(toolEnvironment.SAMSA_TEST_WINE, name))
const args = ['scripts/test.ts', ...process.argv.slice(2)]
const tests = spawn('sh', [...windowsNode, ...args], { stdio: ['ignore', output, output] })
spawn('tail', ['--lines=+1', '--follow', `--pid=${tests.pid}`, OUTPUT], { stdio: 'inherit' })
const [code] = await once(tests, 'exit')
process.exitCode = code ?? 1
