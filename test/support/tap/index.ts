// The module `#tap`, which every test imports in place of `tap`. It prepares the process, so that
// `node FILE.test.ts` and `npm test` run a test in the same way.
import { NODE_OPTIONS } from './environment.ts'
import '../poisons.ts'
import './exact-strings.ts'
import t from 'tap'
import { failOnWarnings } from './warnings.ts'

// tap's TypeScript plugin, which is unused, adds --no-warnings for child processes.
if (NODE_OPTIONS === undefined) delete process.env.NODE_OPTIONS
else process.env.NODE_OPTIONS = NODE_OPTIONS

failOnWarnings(t)

export type { Test } from 'tap'
export { expectWarning } from './warnings.ts'
export { t }
