// Like main.cjs, with the ES module of the package.
import * as samsa from 'samsa'
import { checksOf } from './scenario.cjs'

async function main() {
  for (const [name, check] of checksOf(samsa)) {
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
