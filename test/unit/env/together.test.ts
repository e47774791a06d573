import t from 'tap'
import { together } from '../../../src/env/together.js'

t.test('tasks share a call, in their order; those that they add get the next one', async (t) => {
  const calls: (() => void)[] = []
  const add = together((run) => calls.push(run))
  const ran: string[] = []
  add(() => {
    ran.push('first')
    add(() => ran.push('third'))
  })
  add(() => ran.push('second'))
  t.equal(calls.length, 1)
  t.strictSame(ran, [])
  calls.shift()!()
  t.strictSame(ran, ['first', 'second'])
  calls.shift()!()
  t.strictSame(ran, ['first', 'second', 'third'])
  t.equal(calls.length, 0)
})
