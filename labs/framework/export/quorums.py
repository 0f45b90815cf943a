"""The quorums in an export's cluster.conf."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Quorums:
    n: int
    r: int
    w: int

    @property
    def settings(self) -> str:
        return f"n {self.n}\nr {self.r}\nw {self.w}"

    @property
    def warning(self) -> str:
        """Describes the risk of quorums that are weaker than majorities, if any."""
        majority = self.n // 2 + 1
        if min(self.r, self.w) >= majority:
            return ""
        risks = []
        if self.r < majority or self.r + self.w <= self.n:
            risks += ["reads can miss acknowledged writes, as while a disk is refilled"]
        if self.w < majority:
            disks = "one disk" if self.w == 1 else f"{self.w} disks"
            risks += [f"losing {disks} can lose acknowledged writes"]
        return (
            f"The quorums in cluster.conf (N={self.n}, R={self.r}, W={self.w}) are the "
            f"shop's, and are weaker than majorities: {', and '.join(risks)}. For "
            f"majorities, set r and w to {majority}."
        )
