import t from 'tap'
import { testHostileClients } from './hostile-security.js'

testHostileClients(t, 0.1)
