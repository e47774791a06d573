// Runs the checks without a test runner. The process must exit by itself.
const { checksOf } = require('./scenario.cjs')

async function main() {
  for (const [name, check] of checksOf(require('samsa'))) {
    try {
      await check()
      console.log(`ok ${name}`)
    } catch (error) {
      console.log(`failed ${name}: ${error.stack}`)
      process.exitCode = 1
    }
  }
}
main()
