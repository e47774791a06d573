import { t } from '#tap'
import {
  type CleanupSettings,
  DEFAULT_CLEANUP,
} from '../../../../../src/tools/embedded/seed/cleanup-defaults.ts'
import { stricterSettings } from '../../../../../src/tools/embedded/seed/cleanup-settings.ts'

type Changes = Partial<CleanupSettings>

const COMPACT = { 'cleanup.policy': 'compact' }
const BOTH = { 'cleanup.policy': 'compact,delete' }
const DISABLED = { 'log.cleaner.enable': 'false' }

const CASES: readonly (readonly [before: Changes, after: Changes, causes: string[]])[] = [
  [{}, {}, []],
  [{}, { 'retention.ms': '-1' }, []],
  [{}, { 'retention.ms': '0' }, ['retention.ms']],
  [{ 'retention.ms': 'unknown' }, {}, ['retention.ms']],
  [{ 'retention.ms': '-1' }, { 'retention.ms': `${Number.MAX_SAFE_INTEGER}` }, []],
  [{}, { 'retention.bytes': '1' }, ['retention.bytes']],
  [{}, { 'delete.retention.ms': '0' }, []],
  [{}, BOTH, ['cleanup.policy']],
  [BOTH, {}, []],
  [BOTH, COMPACT, []],
  [COMPACT, {}, ['cleanup.policy']],
  [COMPACT, { 'retention.ms': '-1' }, []],
  [COMPACT, { ...COMPACT, 'retention.ms': '1' }, []],
  [COMPACT, { ...COMPACT, 'delete.retention.ms': '0' }, ['delete.retention.ms']],
  [{ ...COMPACT, 'min.compaction.lag.ms': '1' }, COMPACT, ['min.compaction.lag.ms']],
  [DISABLED, {}, []],
  [{ ...COMPACT, ...DISABLED }, COMPACT, ['log.cleaner.enable']],
  [{ ...BOTH, ...DISABLED }, DISABLED, ['cleanup.policy']],
  [{ 'cleanup.policy': '' }, {}, ['cleanup.policy']],
]

t.test('a setting is stricter if it lowers a limit that is in effect', async (t) => {
  for (const [before, after, causes] of CASES) {
    const found = stricterSettings(
      { ...DEFAULT_CLEANUP, ...before },
      { ...DEFAULT_CLEANUP, ...after },
    )
    t.strictSame(found, causes, JSON.stringify([before, after]))
  }
})
