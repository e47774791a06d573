// Runs a registry scenario and prints its result as JSON.
// Usage: node main.mjs confluent|kafkajs SCENARIO URL NAME [BOOTSTRAP COUNTS]
const [client, scenario, url, name, bootstrap, counts] = process.argv.slice(2)
const scenarios = await import(`./${client}.mjs`)
console.log(JSON.stringify(await scenarios[scenario]({ url, name, bootstrap, counts })))
process.exit()
