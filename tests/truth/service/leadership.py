# SPDX-License-Identifier: GPL-2.0-only
"""
Who leads when. There is no election: the script names the leaders.

Log:
    lead     epoch      the node claims to lead from now on
    resign   epoch      it no longer does

Episodes:
    lead     epoch (None: the system has no epochs), and optionally:
             deposed    from this time on, the node has lost its quorum, and `then` says what it does with writes:
             then       'refuse' or 'hang'; or it acknowledges them, and they are replicated when the network allows it
                        ('merge'), never replicated ('keep'), or removed when it resigns ('discard')

If the script has a leader, only a leader accepts writes. Otherwise every node does.
"""


class Leadership:
    def __init__(self, node):
        self.node, self.env = node, node.env
        self.terms = [e for e in node.scenario['script'] if e['what'] == 'lead']
        self.term = None
        for term in node.episodes('lead'):
            if term['to'] <= self.env.now:
                continue
            if term['from'] <= max(self.env.now, 0):
                self.lead(term)
            else:
                node.at(term['from'], self.lead, term)
            node.at(term['to'], self.resign, term)

    def lead(self, term):
        if self.term:
            self.resign(self.term)
        self.term = term
        self.env.log('lead', epoch=term['epoch'])

    def resign(self, term):
        if self.term is not term:
            return
        self.term = None
        self.env.log('resign', epoch=term['epoch'])
        self.node.store.discard()

    def role(self, reply):
        if self.term:
            reply('leader', self.term['epoch'])
        else:
            now = max(self.env.now, 0)
            reply('follower', max((e['epoch'] for e in self.terms if e['epoch'] and e['from'] <= now), default=None))

    def write_policy(self):
        """Returns what this node does with a write now, as a value of `then`."""
        if not self.term:
            return 'refuse' if self.terms and not self.node.scenario.get('followers') else 'merge'
        return self.term['then'] if self.env.now >= self.term.get('deposed', float('inf')) else 'merge'
