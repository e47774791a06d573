import t from 'tap'
import { testHostileClients } from '../cli/hostile-security.js'

testHostileClients(t, 5)
