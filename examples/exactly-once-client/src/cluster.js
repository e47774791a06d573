// Sends each request to the right broker, and retries it.
import { setTimeout as sleep } from 'node:timers/promises'
import { ApiVersions, FindCoordinator, Metadata } from './apis.js'
import { Connection } from './connection.js'
import { checkResponse, RETRY, RequestError, STOP } from './errors.js'

const BACKOFF_MS = 100
/** No heartbeat is sent during retries, so this is below the session timeout of 45 s. */
const RETRY_TIMEOUT_MS = 30_000
const NO_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAA'

const metadataRequest = (name) => ({
  topics: [{ topicId: NO_TOPIC_ID, name }],
  allowAutoTopicCreation: 0,
  includeTopicAuthorizedOperations: 0,
})

/** The connections to a cluster. A route is an async function that returns a broker's address. */
export class Cluster {
  /** The number of requests that got no response. A broker may still process them. */
  unanswered = 0
  #bootstrap
  #clientId
  #connections = new Map()
  /** The responses of Metadata and FindCoordinator. */
  #lookups = new Map()

  /** @param bootstrapServers `HOST:PORT`, or several with commas between them */
  constructor(bootstrapServers, clientId) {
    this.#bootstrap = bootstrapServers.split(',').map((address) => {
      const colon = address.lastIndexOf(':')
      return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) }
    })
    this.#clientId = clientId
  }

  /** Routes to the bootstrap servers in turn. */
  anyBroker = async () => {
    this.#bootstrap.push(this.#bootstrap.shift())
    return this.#bootstrap[0]
  }

  groupCoordinator(groupId) {
    return () => this.#lookUp(FindCoordinator, { key: groupId, keyType: 0 })
  }

  transactionCoordinator(transactionalId) {
    return () => this.#lookUp(FindCoordinator, { key: transactionalId, keyType: 1 })
  }

  leader(topic, partition) {
    return async () => {
      const { brokers, topics } = await this.#lookUp(Metadata, metadataRequest(topic))
      const found = topics[0].partitions.find((each) => each.partitionIndex === partition)
      const leader = brokers.find(({ nodeId }) => nodeId === found?.leaderId)
      if (!leader) throw new RequestError(Metadata, `${topic}-${partition} has no leader`, RETRY)
      return leader
    }
  }

  async partitionCount(topic) {
    const { topics } = await this.send(Metadata, this.anyBroker, metadataRequest(topic))
    return topics[0].partitions.length
  }

  async transactionVersion() {
    const software = { clientSoftwareName: 'exactly-once-client', clientSoftwareVersion: '1' }
    const { finalizedFeatures = [] } = await this.send(ApiVersions, this.anyBroker, software)
    const feature = finalizedFeatures.find(({ name }) => name === 'transaction.version')
    return feature?.maxVersionLevel ?? 0
  }

  /** Sends the same request until it succeeds, or fails with an error that is not retriable. */
  async send(api, route, body, actionAfterTimeout = STOP) {
    const deadline = performance.now() + RETRY_TIMEOUT_MS
    for (;;) {
      try {
        return await this.sendOnce(api, route, body)
      } catch (error) {
        if (error.action !== RETRY) throw error
        if (performance.now() > deadline) throw Object.assign(error, { action: actionAfterTimeout })
        await sleep(BACKOFF_MS)
      }
    }
  }

  /** Sends a request. After an error, the next one looks up its broker again. */
  async sendOnce(api, route, body) {
    try {
      const response = await this.#request(await route(), api, body)
      checkResponse(api, response)
      return response
    } catch (error) {
      this.#lookups.clear()
      throw error
    }
  }

  close() {
    for (const connection of this.#connections.values()) connection.close()
  }

  async #request({ host, port }, api, body) {
    const address = `${host}:${port}`
    if (!this.#connections.has(address)) {
      this.#connections.set(address, new Connection({ host, port }, this.#clientId))
    }
    try {
      return await this.#connections.get(address).request(api, body)
    } catch (error) {
      this.unanswered++
      this.#connections.get(address).close()
      this.#connections.delete(address)
      throw error
    }
  }

  async #lookUp(api, body) {
    const key = JSON.stringify(body)
    if (!this.#lookups.has(key)) {
      this.#lookups.set(key, await this.sendOnce(api, this.anyBroker, body))
    }
    return this.#lookups.get(key)
  }
}
