"""HTML pages: the class overview, one page per student, and the leaderboard."""
