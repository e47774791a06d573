const { checksOf } = require('./scenario.cjs')

const hasFakeTimers = 'clock' in setTimeout
if (hasFakeTimers) jest.setSystemTime(0)
for (const [name, check] of checksOf(require('samsa'), { hasFakeTimers })) test(name, check, 60_000)
