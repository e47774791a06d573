/** Runs all cases from standard input concurrently, and prints what the client observed in each. */
export async function runAllCases(run, describe = String) {
  let text = ''
  for await (const chunk of process.stdin) text += chunk
  const seen = await Promise.all(
    JSON.parse(text).map(async (testCase) => {
      let timer
      const nothing = new Promise((resolve) => {
        timer = setTimeout(resolve, testCase.timeoutMs, 'nothing')
      })
      const outcome = await Promise.race([run(testCase).catch(describe), nothing])
      clearTimeout(timer)
      return [testCase.name, outcome]
    }),
  )
  // Exit explicitly, because some clients are still retrying.
  process.stdout.write(JSON.stringify(Object.fromEntries(seen)), () => process.exit())
}
