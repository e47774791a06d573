import { t } from '#tap'
import { subjectsOverview } from '../../../../../src/tools/console/schemas/overview.ts'
import { startRegistry } from '../../../../support/schema-registry/started-registry.ts'

t.test('reports the effective compatibility level of each subject', async (t) => {
  const { registry } = await startRegistry(t)
  for (const subject of ['orders', 'users', ':.other:orders']) {
    await registry.register(subject, { schema: '{}' })
  }
  await registry.updateConfig(':.other:', { compatibilityLevel: 'NONE' })
  await registry.updateConfig('users', { compatibilityLevel: 'FULL' })
  const { subjects } = await subjectsOverview(registry)
  t.strictSame(
    subjects.map(({ subject, compatibility, isDefault }) => [subject, compatibility, isDefault]),
    [
      [':.other:orders', 'NONE', true],
      ['orders', 'BACKWARD', true],
      ['users', 'FULL', false],
    ],
  )
})
